// Prepares the agent's data directory before any file in it is opened. The directory is created and
// made private, even if an earlier release left it readable by other users.
#pragma once

#include <string>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

[[nodiscard]] Result<void> prepare_data_dir(const Config& config);

// Returns a warning if a new server starts in a Nomad data directory, where the operator may expect
// to find the old jobs. Returns "" otherwise.
[[nodiscard]] std::string warn_of_nomad_state(const std::string& server_dir);

}  // namespace drover::agent
