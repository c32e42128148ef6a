// Finds out whether a deployment waits for the disruption budget.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "engine/state/types.hpp"

namespace drover::state {

class StateView;

struct UpdateWaits {
    // For each group that waits for a drain or a restart, the allocation that it waits for.
    std::vector<AllocationPtr> users;
    std::vector<const AllocationRow*> waiters;  // for each of those groups, one that is outdated
    // If the budget allows another step, the index of the latest change to an allocation. Else 0.
    std::uint64_t allowed_at{};
    // The index of the servers' latest order, and the sum of the budget's costs. A report that
    // changes neither of them has freed no budget.
    std::pair<std::uint64_t, std::int64_t> use{};
};

// `job` must be the current version.
[[nodiscard]] UpdateWaits update_waits(const StateView& view, const JobPtr& job,
                                       const schema::Deployment& deployment);

}  // namespace drover::state
