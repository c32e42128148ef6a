// The rows of the table of bounds. Only bounds.cpp and the table's test read them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace drover::jobspec {

// A member that is 0 sets no bound.
struct Bound {
    std::uint64_t most{};          // the magnitude of a number, or of each number of a list
    std::uint64_t bytes{};         // of a text, or of each text of a list
    std::uint64_t items{};         // of a list
    std::uint64_t items_in_all{};  // of all lists of this field in one job or request
    std::uint64_t total_bytes{};   // of a message or a list of messages, as it is encoded
    // Why the field, with all that is below it, needs no further bound.
    std::string_view reason{};
};

struct BoundRow {
    std::string_view message;  // without the package; "*" stands for every message without a row
    std::string_view fields;   // separated by blanks; empty for the message as a whole
    Bound bound;
};

[[nodiscard]] std::span<const BoundRow> bounds_table();

}  // namespace drover::jobspec
