// The agent's data directory as it must be before anything is opened in it: there, and closed to
// other users, however an earlier release left it.
#pragma once

#include <string>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

[[nodiscard]] Result<void> prepare_data_dir(const Config& config);

// A warning for the operator who starts a first server in a data directory of Nomad's and may
// expect to find the jobs there; empty elsewhere.
[[nodiscard]] std::string warn_of_nomad_state(const std::string& server_dir);

}  // namespace drover::agent
