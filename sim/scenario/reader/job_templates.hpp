// Makes the templates of job files follow the services that they read, as those of an import do.
#pragma once

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// Call this once all jobs and steps are read. Each read that is not followed gets a warning.
void follow_template_reads(Scenario& scenario);

}  // namespace drover::sim
