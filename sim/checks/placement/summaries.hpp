// Checks that job summaries, drain status and reschedule trackers agree with the allocations.
// Operators rely on these records to shut machines down, and schedulers rely on them to stop
// rescheduling.
#pragma once

#include <cstdint>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;
struct Scenario;

// Checks that a replacement with the same job version keeps its predecessor's reschedule attempts.
void check_tracker(World& world, const state::StateView& view, const state::AllocationRow& row);

// The cluster has only had releases and feature levels whose summaries the checks know.
[[nodiscard]] bool has_exact_summaries(const Scenario& scenario);
// The job's summary agrees with its allocations, or was wrong in the imported state already.
[[nodiscard]] bool keeps_summary(World& world, const state::StateView& view,
                                 const state::JobKey& key);
// Checks that each job's summary agrees with its allocations.
void check_summaries(World& world);

// Checks that a drain completes before its deadline only after the node's allocations have stopped.
class DrainChecker {
public:
    void check(World& world);

private:
    std::uint64_t checked_index_{};  // the index of the nodes table at the last check
};

}  // namespace drover::sim
