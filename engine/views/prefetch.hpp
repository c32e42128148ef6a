// Speeds up scans. Stored rows are scattered in memory, so a scan mostly waits for cache misses.
#pragma once

#include <cstddef>
#include <vector>

namespace drover::views {

// Starts to load the row that a scan at `position` will need soon.
template <class Row>
[[gnu::always_inline]] inline void prefetch_ahead(const std::vector<const Row*>& rows,
                                                  std::size_t position) {
    constexpr std::size_t distance = 8;
    constexpr std::size_t cache_line = 64;
    if (position + distance >= rows.size()) return;
    const auto* const bytes = reinterpret_cast<const char*>(rows[position + distance]);
    for (std::size_t offset = 0; offset < sizeof(Row); offset += cache_line)
        __builtin_prefetch(bytes + offset);
    __builtin_prefetch(bytes + sizeof(Row) - 1);
}

}  // namespace drover::views
