// Stores the latest server addresses that a client agent has learned. After a restart the agent can
// then find servers that have all moved away from the addresses in its configuration.
#pragma once

#include <string>
#include <vector>

namespace drover::agent {

class KnownServers {
public:
    // The stored addresses are used only while the configured server list stays the same.
    KnownServers(std::string file, std::vector<std::string> configured)
        : file_{std::move(file)}, configured_{std::move(configured)} {}

    [[nodiscard]] std::vector<std::string> load() const;
    void save(const std::vector<std::string>& servers) const;

private:
    std::string file_;
    std::vector<std::string> configured_;
};

}  // namespace drover::agent
