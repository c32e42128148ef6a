// `operator snapshot restore` for a snapshot of Nomad.
#pragma once

#include "agent/cli/command.hpp"
#include "agent/config/config.hpp"

namespace drover::agent::cli {

[[nodiscard]] int restore_nomad_snapshot(const Invocation& invocation);

// Merges files and folders as an agent does.
[[nodiscard]] Result<Config> merged_config(const std::vector<std::string>& paths);
// Reads the flags -config and -data-dir, and finds the folders of a takeover.
[[nodiscard]] Result<Config> config_of_stopped_agent(const Invocation& invocation);

}  // namespace drover::agent::cli
