// Where the servers were when a node agent last heard of them, kept in a file: they may all have
// moved while the agent was told to join one of them, and it may be restarted after that.
#pragma once

#include <string>
#include <vector>

namespace drover::agent {

class KnownServers {
public:
    // What is kept counts as long as the agent is told to join the same servers.
    KnownServers(std::string file, std::vector<std::string> configured)
        : file_{std::move(file)}, configured_{std::move(configured)} {}

    [[nodiscard]] std::vector<std::string> load() const;
    void save(const std::vector<std::string>& servers) const;

private:
    std::string file_;
    std::vector<std::string> configured_;
};

}  // namespace drover::agent
