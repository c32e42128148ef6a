// Reads a cloud's metadata service. Use it only if the agent's configuration names that cloud.
#pragma once

#include "agent/cloud/requests.hpp"

namespace drover::agent::cloud {

class Metadata {
public:
    // `cloud` is aws, gce or azure.
    [[nodiscard]] static Result<Metadata> open(const std::string& cloud);
    [[nodiscard]] Result<std::string> read(const std::string& path) const;

private:
    std::string url_;
    std::vector<std::string> headers_;
};

// Returns a node's attributes platform.CLOUD.* and unique.platform.CLOUD.*.
[[nodiscard]] Result<std::map<std::string, std::string>> platform_attributes(
    const std::string& cloud);

}  // namespace drover::agent::cloud
