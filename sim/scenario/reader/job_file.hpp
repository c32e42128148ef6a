// Reads a job under `load` that comes from a real job file, and the keys beside the file that say
// how its tasks behave.
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// Adds to the warnings of `scenario`. Throws ReadingError.
[[nodiscard]] JobLoad read_job_file(Section& section, Scenario& scenario);

// Faults and checkers use the summary to find the jobs that concern them.
[[nodiscard]] JobLoad job_summary(const schema::Job& job);

}  // namespace drover::sim
