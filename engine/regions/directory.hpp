// Groups the known servers into regions. A name belongs to one cluster: the one with the oldest ID.
// A cluster gets its ID when it first meets another region, so a latecomer cannot take a name over.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/membership/federation.hpp"

namespace drover::regions {

struct KnownRegion {
    std::string cluster_id;  // empty below feature level 4
    std::vector<membership::RemoteServer> servers;

    // True for a server of another cluster that uses this region's name.
    [[nodiscard]] bool is_foreign(const membership::RemoteServer& server) const {
        return !server.cluster_id.empty() && server.cluster_id != cluster_id;
    }
    // Returns null if no reachable server leads.
    [[nodiscard]] const membership::RemoteServer* leader() const;
};

class Directory {
public:
    Directory() = default;
    // A server that its own cluster no longer lists counts as left.
    explicit Directory(const std::vector<membership::RemoteServer>& servers);

    // Includes this server's region, but not this server.
    [[nodiscard]] const std::map<std::string, KnownRegion>& regions() const { return regions_; }
    // Returns an empty region for an unknown name.
    [[nodiscard]] const KnownRegion& at(const std::string& region) const;

    // Returns the servers that can take a request for the region, with its leader first.
    // Errc::timed_out means that none is reachable, and Errc::no_leader that none is ready yet.
    [[nodiscard]] Result<std::vector<membership::Card>> route(const std::string& region,
                                                              std::uint32_t level_needed = 0) const;

private:
    std::map<std::string, KnownRegion> regions_;
};

// Nomad's clients look for the first words of this message.
[[nodiscard]] std::string no_path_text(const std::string& region, const std::string& reason);

}  // namespace drover::regions
