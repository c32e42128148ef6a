// The row types of the bounds table. Only bounds.cpp and the table's test use them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace google::protobuf {
class FieldDescriptor;
}

namespace drover::jobspec {

// 0 means no limit.
struct Bound {
    std::uint64_t most{};          // absolute value of a number, or of each number in a list
    std::uint64_t bytes{};         // length of a string, or of each string in a list
    std::uint64_t items{};         // length of a list
    std::uint64_t items_in_all{};  // total length of this field's lists in one job or request
    std::uint64_t total_bytes{};   // encoded size of a message or list of messages
    // Why the field and everything nested in it need no further limit.
    std::string_view reason{};
};

struct BoundRow {
    std::string_view message;  // without the package; "*" matches any message that has no own row
    std::string_view fields;   // space-separated; empty means the whole message
    Bound bound;
};

[[nodiscard]] std::span<const BoundRow> bounds_table();
// Returns the bound that the field's `(limit_kib)` option sets, if it has one.
[[nodiscard]] std::optional<Bound> declared_bound(const google::protobuf::FieldDescriptor& field);

}  // namespace drover::jobspec
