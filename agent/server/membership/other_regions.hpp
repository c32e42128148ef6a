// The servers of other regions, as last reported by the join handshake. The HTTP API's threads read
// the list, and a file keeps it across restarts.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "engine/membership/federation.hpp"

namespace drover::agent {

class OtherRegions {
public:
    // If the file is unreadable, a warning is logged and the operator must join the regions again.
    OtherRegions(std::string file, membership::Card self);

    [[nodiscard]] std::vector<membership::RemoteServer> servers() const;
    // Rewrites the file if a server was added, removed or changed its address. Only one thread may
    // call this function.
    void update(std::vector<membership::RemoteServer> servers);

private:
    const std::string file_;
    const membership::Card self_;
    mutable std::mutex mutex_;
    std::vector<membership::RemoteServer> servers_;
};

}  // namespace drover::agent
