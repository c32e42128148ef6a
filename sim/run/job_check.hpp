// Whether servers would take the jobs under `load`: by the rules that the servers have themselves.
#pragma once

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// The error begins with file, line and column of the job.
[[nodiscard]] Result<void> check_jobs(const Scenario& scenario);

}  // namespace drover::sim
