// The check `disruption-budget`. When the servers order a healthy allocation to stop for an update,
// a drain or a restart, fewer than max_parallel others of its group may be out for such a reason.
// The machines say whether an allocation serves.
#pragma once

#include "sim/checks/rollouts/job_changes.hpp"

namespace drover::sim {

void check_disruptions(World& world, const JobChange& change);

}  // namespace drover::sim
