// Tells which of two allocations was placed first.
#pragma once

#include <cstdint>
#include <utility>

#include "engine/state/rows.hpp"

namespace drover::state {

// The index decides, because the leader's clock may be wrong. A restore on servers with a shorter
// log can make indexes equal, and then the time decides.
using PlacementOrder = std::pair<std::uint64_t, std::int64_t>;

[[nodiscard]] inline PlacementOrder placement_order(const AllocationRow& row) {
    return {row.body.create_index(), row.body.create_time()};
}

}  // namespace drover::state
