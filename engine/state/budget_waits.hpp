// Finds out whether a deployment waits for the disruption budget.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/state/types.hpp"

namespace drover::state {

class StateView;

struct UpdateWaits {
    // For each group that waits for a drain or a restart, the allocation that it waits for.
    std::vector<AllocationPtr> users;
    // If the budget allows another step, the index of the latest change to an allocation. Else 0.
    std::uint64_t allowed_at{};
};

// `job` must be the current version.
[[nodiscard]] UpdateWaits update_waits(const StateView& view, const JobPtr& job,
                                       const schema::Deployment& deployment);

}  // namespace drover::state
