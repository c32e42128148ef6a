// The servers known to this server, by Raft ID, with their addresses and last contact times.
// Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/server.hpp"

namespace drover::server {

class KnownServers {
public:
    using ById = std::map<std::uint64_t, ServerInfoPtr>;

    // Replaces the known servers. Returns false if nothing changed.
    bool learn(ById servers);
    [[nodiscard]] const ById& all() const { return servers_; }
    // Returns null for an unknown server.
    [[nodiscard]] const schema::ServerInfo* find(raft::RaftId id) const;
    // Returns a text such as "s2 (10.0.0.2:4647)", or an empty string for an unknown server.
    [[nodiscard]] std::string title(raft::RaftId id) const;
    // Returns the server after `last` in round-robin order, skipping `self`.
    [[nodiscard]] std::optional<raft::RaftId> next_after(raft::RaftId last,
                                                         raft::RaftId self) const;

    void hear(raft::RaftId id, Instant now) { heard_[id] = now; }
    [[nodiscard]] Instant last_heard(raft::RaftId id) const;
    [[nodiscard]] bool heard_within(raft::RaftId id, Instant now, Duration silence) const;

private:
    ById servers_;
    std::map<raft::RaftId, Instant> heard_;  // includes members that never registered
};

}  // namespace drover::server
