// A node's metadata: the static keys from the configuration, and the dynamic keys that operators
// have set.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::schema {
class Node;
}

namespace drover::client {

class NodeMeta {
public:
    static constexpr std::size_t dynamic_bytes_max = std::size_t{256} << 10;

    explicit NodeMeta(std::map<std::string, std::string> configured);

    // `changes` is a JSON object, in which null unsets a key.
    [[nodiscard]] Result<NodeMeta> changed(const std::string& changes) const;
    // Returns the changes that restore the dynamic keys, or "{}" if there are none.
    [[nodiscard]] std::string dynamic_text() const;
    void fill(schema::Node& node) const;
    // Returns an object with the members Meta, Dynamic and Static.
    [[nodiscard]] schema::JsonValue json() const;

private:
    [[nodiscard]] std::map<std::string, std::string> merged() const;

    std::map<std::string, std::string> static_;
    // A key without a value hides the static key.
    std::map<std::string, std::optional<std::string>> dynamic_;
};

}  // namespace drover::client
