// Tells whether a task of this node is paused, and whether a user or its schedule paused it. The
// node knows this before the servers do.
#pragma once

#include <string>
#include <vector>

#include "engine/client/client.hpp"

namespace drover::client {

// Returns "force_pause", "force_run", "scheduled_pause", or "" if the task runs normally. `all` is
// the result of Client::allocations(). `name` may be empty if the allocation has only one task.
[[nodiscard]] Result<std::string> pause_state(const std::vector<AllocationSummary>& all,
                                              const Uuid& id, const std::string& name);

}  // namespace drover::client
