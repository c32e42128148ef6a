// Tells whether a task has ended and will not restart by itself.
#pragma once

#include <string>
#include <vector>

#include "engine/client/client.hpp"

namespace drover::client {

// `all` is the result of Client::allocations(). A task that is not in it counts as ended.
[[nodiscard]] bool has_task_ended(const std::vector<AllocationSummary>& all, const Uuid& allocation,
                                  const std::string& task);

}  // namespace drover::client
