// The servers of other regions, as the join handshake last told them: for the threads of the HTTP
// API, and in a file for the next start.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "engine/membership/federation.hpp"

namespace drover::agent {

class OtherRegions {
public:
    // An unreadable file is logged, and the regions have to be joined again.
    OtherRegions(std::string file, membership::Card self);

    [[nodiscard]] std::vector<membership::RemoteServer> servers() const;
    // From one thread. It writes the file when a server has come, gone or moved.
    void update(std::vector<membership::RemoteServer> servers);

private:
    const std::string file_;
    const membership::Card self_;
    mutable std::mutex mutex_;
    std::vector<membership::RemoteServer> servers_;
};

}  // namespace drover::agent
