// Finds a node's platform.* attributes, if its configuration names a cloud.
#pragma once

#include "agent/config/config.hpp"

namespace drover::agent {

// Returns the last known values if the metadata service fails, because system jobs would stop
// without them.
[[nodiscard]] std::map<std::string, std::string> fingerprint_platform(const Config& config);

}  // namespace drover::agent
