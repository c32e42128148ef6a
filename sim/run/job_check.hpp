// Validates the jobs under a scenario's `load` with the same rules that the servers use.
#pragma once

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// An error message begins with the file, line and column of the job.
[[nodiscard]] Result<void> check_jobs(const Scenario& scenario);

}  // namespace drover::sim
