// What servers record about allocations agrees with the allocations themselves: operators switch
// machines off, and schedulers give up, on the word of these records.
#pragma once

#include <cstdint>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

// A replacement of the same version keeps the reschedule attempts of the allocation before it.
void check_tracker(World& world, const state::StateView& view, const state::AllocationRow& row);

// Each job's summary counts its running allocations.
void check_summaries(World& world);

// A drain completes before its deadline only after the node's allocations have stopped.
class DrainChecker {
public:
    void look(World& world);

private:
    std::uint64_t checked_index_{};  // of the nodes table
};

}  // namespace drover::sim
