// The records from which the turns of rolling restarts are counted, for garbage collection.
#pragma once

#include <map>
#include <set>

#include "engine/base/uuid.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

// An allocation that failed in its turn keeps the turn until a replacement is healthy. Removing it,
// or one of the replacements since, would give the turn to the next allocation.
class TurnRecords {
public:
    explicit TurnRecords(const StateView& view) : view_{view} {}

    // Reads the allocations of each job with rolling restarts once.
    [[nodiscard]] bool contains(const AllocationRow& row);

private:
    const StateView& view_;
    std::map<JobKey, std::set<Uuid>> by_job_;
};

}  // namespace drover::state
