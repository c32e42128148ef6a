// Drains this agent's own node before the agent leaves (`client.drain_on_shutdown`). The agent only
// requests the drain and waits; the servers decide what moves and when.
#pragma once

#include "agent/api/http/backend.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// Blocks until the drained tasks have stopped. Fails if no server accepts the drain, or if tasks
// still run five seconds after the deadline.
[[nodiscard]] Result<void> drain_own_node(Backend& backend, const Uuid& node,
                                          const ShutdownDrain& drain);

}  // namespace drover::agent
