// What the functions of a job file may learn of this machine.
#pragma once

#include "engine/jobspec/jobspec.hpp"

namespace drover::agent {

// The time, fresh randomness, YAML and cryptography: what everybody may use, over HTTP too.
[[nodiscard]] jobspec::FileInputs host_inputs();

// By which rules a job is checked, so that what is valid can also be run.
[[nodiscard]] jobspec::ValidationLimits host_rules();

}  // namespace drover::agent
