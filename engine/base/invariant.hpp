// Each stateful component states its invariants in one const function, broken_invariant(), which is
// defined in the invariants.cpp of its folder. They hold between two steps. Only the simulator and
// the tests call these functions, so they cost an agent nothing and cannot stop it.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

namespace drover {

// Describes the first violation, and is empty if all invariants hold.
using BrokenInvariant = std::optional<std::string>;

template <class... Components>
[[nodiscard]] BrokenInvariant first_broken(const Components&... components) {
    BrokenInvariant broken;
    static_cast<void>(((broken = components.broken_invariant()) || ...));
    return broken;
}

// Whether `queue` has exactly the pairs (time, key) of those entries of `map` that have a time.
template <class Queue, class Map, class TimeOf = std::identity>
[[nodiscard]] bool is_queue_of(const Queue& queue, const Map& map, TimeOf time_of = {}) {
    std::size_t queued = 0;
    for (const auto& [key, entry] : map) {
        const std::optional time = std::invoke(time_of, entry);
        if (!time) continue;
        if (!queue.contains({*time, key})) return false;
        ++queued;
    }
    return queued == queue.size();
}

}  // namespace drover
