// Tells garbage collection which allocations are still needed to count rolling-restart slots.
#pragma once

#include <map>
#include <set>

#include "engine/base/uuid.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

// An allocation that failed while holding a restart slot keeps it until a replacement is healthy.
// Collecting that allocation or one of its replacements would pass the slot on too early.
class TurnRecords {
public:
    explicit TurnRecords(const StateView& view) : view_{view} {}

    // Scans each job with rolling restarts only once, and caches the result.
    [[nodiscard]] bool contains(const AllocationRow& row);

private:
    const StateView& view_;
    std::map<JobKey, std::set<Uuid>> by_job_;
};

}  // namespace drover::state
