// Names the options that have no effect on this system, so that the node can say so.
#pragma once

#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

[[nodiscard]] std::vector<std::string> ignored_client_keys(const Config& config);
[[nodiscard]] std::vector<std::string> ignored_task_options(const client::StartTask& start);

}  // namespace drover::agent
