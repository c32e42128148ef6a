// Provides the inputs from the host machine that job file functions may use.
#pragma once

#include "engine/jobspec/jobspec.hpp"

namespace drover::agent {

// Returns the time, a random seed, the YAML parser and the cryptographic functions. These inputs
// give no access to files, so they are also safe for job files that arrive over HTTP.
[[nodiscard]] jobspec::FileInputs host_inputs();

// Returns the validation settings, with this machine's time zones, so that a valid job can also
// run.
[[nodiscard]] jobspec::ValidationLimits host_rules();

}  // namespace drover::agent
