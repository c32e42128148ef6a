// Checks multiregion deployments against the true state of all regions.
#pragma once

#include <string>

#include "sim/regions/region_operator.hpp"

namespace drover::sim {

// At most max_parallel regions deploy at once, a region places nothing before its turn, and none
// succeeds before all are complete.
void check_rollouts(const Wan& wan, const RegionHistory& history, const SimulatedRegion& region);

// Describes a deployment that still runs, or that waits without a lasting cause. Returns "" if
// there is none.
[[nodiscard]] std::string unexplained_rollout(const Wan& wan);

}  // namespace drover::sim
