// Finds a node's platform.* attributes, if its configuration names a cloud.
#pragma once

#include "agent/config/config.hpp"

namespace drover::agent {

// Asks the metadata service, and saves the result.
[[nodiscard]] Result<std::map<std::string, std::string>> fingerprint_platform(const Config& config);
// A node keeps these while the metadata service fails, because system jobs would stop without them.
[[nodiscard]] std::map<std::string, std::string> saved_platform(const Config& config);

}  // namespace drover::agent
