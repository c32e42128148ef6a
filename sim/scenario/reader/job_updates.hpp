// Reads a job file that is submitted as the next version of a job: by the step `register-job`, or
// by a later entry under `load`, which becomes such a step. Every function throws ReadingError.
#pragma once

#include <memory>

#include "sim/scenario/reader/job_file.hpp"
#include "sim/scenario/reader/step_keys.hpp"

namespace drover::sim {

// Returns null if the step has neither `file` nor `hcl`. Otherwise it also sets the step's `job`.
[[nodiscard]] std::shared_ptr<const JobFile> read_submitted_file(const StepInput& in);

inline constexpr StepKey<read_submitted_file> file_key{"file"};

// Adds a job file under `load` to the scenario's timeline, if it updates an earlier job. Returns
// false if the job is a new one.
[[nodiscard]] bool add_as_update(Section& section, JobFile file, Scenario& scenario);

// Adds what the later versions need, such as drivers or Vault, to their jobs under `load`.
void prepare_for_updates(Scenario& scenario);

}  // namespace drover::sim
