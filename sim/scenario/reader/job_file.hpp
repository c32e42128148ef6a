// Reads a real job file, and the keys beside the file that say how its tasks behave.
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct JobFile {
    JobLoad load;
    std::vector<std::string> warnings;
};

// These two throw ReadingError. The second also reads the keys that only a job under `load` has.
[[nodiscard]] JobFile read_job_file(Section& section, const Scenario& scenario);
[[nodiscard]] JobFile read_loaded_job_file(Section& section, const Scenario& scenario);
void add_warnings(const JobFile& file, Scenario& scenario);

// Returns the job of a file with main tasks that behave as `healthy: false` says.
[[nodiscard]] JobLoad unhealthy_version(JobLoad load);

// Faults and checkers use the summary to find the jobs that concern them.
[[nodiscard]] JobLoad job_summary(const schema::Job& job);

}  // namespace drover::sim
