// Implements the Inspector interface: statistics, metrics, and debug requests for this agent or
// another one.
#pragma once

#include <memory>

#include "agent/daemon/backend.hpp"
#include "agent/streams/inspector.hpp"

namespace drover::agent {

// The inspector reads the server and the client on a thread of its own, so call its stop() before
// they stop. It must be destroyed before the backend and the poller.
[[nodiscard]] std::unique_ptr<Inspector> start_inspector(Backend& backend,
                                                         const AgentBackend::Parts& parts);

}  // namespace drover::agent
