// Prepares the agent's data directory before any file in it is opened. The directory is created and
// made private, even if an earlier release left it readable by other users.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

// What an agent keeps in its data_dir.
inline constexpr std::array<std::string_view, 8> agent_folders{
    "alloc",        "artifacts",           "client",  "csi",
    "host_volumes", "host_volume_plugins", "plugins", "server"};

[[nodiscard]] Result<void> prepare_data_dir(const Config& config);

// Returns a warning if a new server starts in a Nomad data directory, where the operator may expect
// to find the old jobs. Returns "" otherwise.
[[nodiscard]] std::string warn_of_nomad_state(const std::string& server_dir);

}  // namespace drover::agent
