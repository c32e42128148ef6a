// The machine of an agent as /v1/agent/host shows it: system, addresses, disks and environment.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"

namespace drover::agent {

// It may wait for a file system.
[[nodiscard]] schema::JsonValue host_data(const std::string& agent_id);

}  // namespace drover::agent
