// Encodes the difference between two results of a view. docs/reference/views.md defines the format.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::views {

// A JSON object, printed once in the pieces that a delta compares.
class Document {
public:
    explicit Document(const schema::JsonValue::Object& object);

    // Returns the JSON members "Set" and "Splice", without braces around them, or an empty string
    // if nothing has changed. A null `before` stands for an empty object.
    [[nodiscard]] std::string delta_from(const Document* before) const;

private:
    struct Member {
        std::string name;  // with its quotes
        bool is_array{};
        std::vector<std::string> items;  // of an array; any other value is the only item
    };
    std::vector<Member> members_;
};

}  // namespace drover::views
