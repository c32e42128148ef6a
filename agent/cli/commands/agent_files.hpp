// Reads an agent's configuration for the commands that work without that agent.
#pragma once

#include "agent/cli/command.hpp"
#include "agent/config/config.hpp"

namespace drover::agent::cli {

// Merges files and folders as an agent does.
[[nodiscard]] Result<Config> merged_config(const std::vector<std::string>& paths);
// Reads the flags -config and -data-dir, and finds the folders of a takeover.
[[nodiscard]] Result<Config> config_of_stopped_agent(const Invocation& invocation);

}  // namespace drover::agent::cli
