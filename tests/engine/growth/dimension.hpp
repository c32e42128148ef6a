// The lists, counts and texts of a message, found by reflection.
#pragma once

#include <google/protobuf/message.h>

#include <string>
#include <vector>

namespace drover::growth {

struct Dimension {
    enum class Kind : std::uint8_t { list, count, text };

    // The path leads through the first element of each list.
    std::vector<const google::protobuf::FieldDescriptor*> path;
    Kind kind{};

    [[nodiscard]] std::string name() const;
    // Gives a list `size` elements, a count that value, and a text that many more bytes.
    void grow(google::protobuf::Message& root, int size) const;
    // Appends to a text, or replaces it.
    void write(google::protobuf::Message& root, const std::string& text, bool replaces) const;
    [[nodiscard]] bool is_set_in(const google::protobuf::Message& root) const;

private:
    google::protobuf::Message& owner_in(google::protobuf::Message& root) const;
};

// Covers every field of the messages that are present, and of their absent parts. A field comes
// before the list that contains it.
[[nodiscard]] std::vector<Dimension> dimensions_of(const google::protobuf::Message& message);

}  // namespace drover::growth
