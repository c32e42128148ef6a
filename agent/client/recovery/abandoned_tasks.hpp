// Stops task processes that still run although the client's state records them as ended. An earlier
// release that lacks a task's driver leaves such processes: it marks the task as failed but cannot
// stop it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

// `durable` is the client state that the agent loaded at startup. The work runs on `threads`.
void end_abandoned_tasks(const std::vector<std::pair<std::string, std::string>>& durable,
                         const std::string& alloc_dir, ElasticPool& threads);

}  // namespace drover::agent
