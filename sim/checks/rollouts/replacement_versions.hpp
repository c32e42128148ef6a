// The check `replacement-version`. A replacement may have a newer version than its predecessor only
// as a step of a deployment that runs and has fewer than max_parallel steps under way.
#pragma once

#include "sim/checks/rollouts/job_changes.hpp"

namespace drover::sim {

void check_replacement_versions(World& world, const JobChange& change);

}  // namespace drover::sim
