// Deletes an agent's data, and nothing else that shares its directories.
#pragma once

#include <ostream>

#include "agent/config/config.hpp"

namespace drover::agent {

// The agent and its tasks must have stopped. `progress` names what is deleted, and what is kept.
[[nodiscard]] Result<void> delete_agent_data(const Config& config, std::ostream& progress);

}  // namespace drover::agent
