// Parses the job file that a scenario names, with its variables and the files that it reads.
#pragma once

#include <filesystem>

#include "engine/jobspec/jobspec.hpp"
#include "sim/scenario/reader/section.hpp"

namespace drover::sim {

// Reads the keys `file`, `hcl`, `vars` and `var_files`. Paths are relative to `folder`. Throws
// ReadingError.
[[nodiscard]] jobspec::Parsed parse_job_source(Section& section,
                                               const std::filesystem::path& folder);

// Rewrites the relative paths of a scenario that moves from one file to another. If
// `to` is empty, they become absolute.
void move_job_paths(YAML::Node scenario, const std::filesystem::path& from,
                    const std::filesystem::path& to);

}  // namespace drover::sim
