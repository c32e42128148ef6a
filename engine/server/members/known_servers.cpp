#include "engine/server/members/known_servers.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/server.pb.h"
#include "engine/server/writes/draft.hpp"

namespace drover::server {

bool KnownServers::learn(ById servers) {
    const bool unchanged = std::ranges::equal(
        servers, servers_,
        [](const auto& one, const auto& known) { return same_server(*one.second, *known.second); });
    if (unchanged) return false;
    servers_ = std::move(servers);
    return true;
}

const schema::ServerInfo* KnownServers::find(raft::RaftId id) const {
    const auto known = servers_.find(id.value());
    return known == servers_.end() ? nullptr : known->second.get();
}

std::string KnownServers::title(raft::RaftId id) const {
    const schema::ServerInfo* const server = find(id);
    if (server == nullptr) return {};
    if (server->name().empty()) return server->address();
    return server->name() + " (" + server->address() + ")";
}

std::optional<raft::RaftId> KnownServers::next_after(raft::RaftId last, raft::RaftId self) const {
    for (auto next : {servers_.upper_bound(last.value()), servers_.begin()}) {
        if (next != servers_.end() && next->first == self.value()) ++next;
        if (next != servers_.end()) return raft::RaftId{next->first};
    }
    return std::nullopt;
}

Instant KnownServers::last_heard(raft::RaftId id) const {
    const auto heard = heard_.find(id);
    return heard == heard_.end() ? Instant{} : heard->second;
}

bool KnownServers::heard_within(raft::RaftId id, Instant now, Duration silence) const {
    const auto heard = heard_.find(id);
    return heard != heard_.end() && now < heard->second + silence;
}

}  // namespace drover::server
