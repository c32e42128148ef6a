// Sends the requests of client::SelfDrain, which drains this agent's node before the agent leaves.
#pragma once

#include "agent/api/http/backend.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// Blocks until the drain has an outcome.
[[nodiscard]] Result<void> drain_own_node(Backend& backend, const Uuid& node,
                                          const ShutdownDrain& settings);

}  // namespace drover::agent
