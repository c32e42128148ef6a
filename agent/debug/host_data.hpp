// The response of /v1/agent/host: the machine's system, addresses, disks and environment.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"

namespace drover::agent {

// This call may block on a file system.
[[nodiscard]] schema::JsonValue host_data(const std::string& agent_id);

}  // namespace drover::agent
