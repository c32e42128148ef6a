// Copies the rows of a range. A write to a table ends the life of its ranges, so a loop that writes
// must run over a copy.
#pragma once

#include <memory>
#include <type_traits>
#include <vector>

namespace drover::state {

// Returns pointers to the rows of which `matches` holds, in the order of the range.
[[nodiscard]] auto copied(const auto& range, const auto& matches) {
    using Row = std::remove_reference_t<decltype(**range.begin())>;
    std::vector<std::shared_ptr<Row>> rows;
    for (const auto& row : range) {
        if (matches(*row)) rows.push_back(row);
    }
    return rows;
}

[[nodiscard]] auto copied(const auto& range) {
    return copied(range, [](const auto&) { return true; });
}

}  // namespace drover::state
