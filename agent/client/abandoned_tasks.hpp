// Ends processes of tasks that the node's state no longer counts as running. A release that lacks
// a task's driver leaves them: it records the task as failed, and cannot stop it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

// `durable` is the state as the agent has found it at its start. The work is done on `threads`.
void end_abandoned_tasks(const std::vector<std::pair<std::string, std::string>>& durable,
                         const std::string& alloc_dir, DriverThreads& threads);

}  // namespace drover::agent
