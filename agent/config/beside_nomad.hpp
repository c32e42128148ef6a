// Chooses the folders of an agent that takes over from Nomad.
#pragma once

#include "agent/config/config.hpp"

namespace drover::agent {

inline constexpr const char* takeover_folder = "drover-state";

// Moves the agent's own state into the takeover folder below data_dir. Allocations, volumes and
// plugins stay where Nomad has them. Once that folder exists, this applies without take_over.
void place_beside_nomad(Config& config);

}  // namespace drover::agent
