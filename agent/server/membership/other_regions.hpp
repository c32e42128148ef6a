// The file that keeps the servers of other regions across restarts.
#pragma once

#include <string>
#include <vector>

#include "engine/membership/federation.hpp"

namespace drover::agent {

class OtherRegions {
public:
    // If the file is unreadable, a warning is logged and the operator must join the regions again.
    OtherRegions(std::string file, membership::Card self);

    [[nodiscard]] const std::vector<membership::RemoteServer>& servers() const { return servers_; }
    // Rewrites the file if a server was added, removed or changed its address or cluster.
    void update(std::vector<membership::RemoteServer> servers);

private:
    const std::string file_;
    const membership::Card self_;
    std::vector<membership::RemoteServer> servers_;
};

}  // namespace drover::agent
