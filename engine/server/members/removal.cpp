#include "engine/server/members/removal.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/server/members/group_answers.hpp"

namespace drover::server {
namespace {

constexpr const char* list_them = "`operator raft list-peers` lists them";
// A server can be removed permanently only after it has stopped, that is, after this much silence.
constexpr Duration stopped_after = std::chrono::seconds{2};

template <class Server>
bool has_id(const Server& server, const std::string& text) {
    const auto id = Uuid::from_raw(server.id());
    return id && id == Uuid::from_text(text);
}

std::string peer_label(const schema::RaftPeer& peer) {
    return peer.name().empty() ? "server " + std::to_string(peer.raft_id()) : peer.name();
}

// Raft protocol 2 identifies servers by address only. From protocol 3 on, another server may reuse
// an address, so the ID is required. The protocol of a server that never registered is unknown.
Result<void> check_protocol(const schema::RaftPeer& peer, const schema::RemovePeerRequest& named) {
    const bool by_id = !named.id().empty();
    if (by_id && peer.raft_protocol() == 2) {
        return fail(Errc::invalid_argument, peer_label(peer) +
                                                " speaks Raft protocol 2, which knows servers by "
                                                "address only: name it by its address, \"" +
                                                peer.address() + "\"");
    }
    if (!by_id && peer.raft_protocol() >= 3) {
        const auto id = Uuid::from_raw(peer.id());
        return fail(Errc::invalid_argument,
                    peer_label(peer) + " speaks Raft protocol " +
                        std::to_string(peer.raft_protocol()) +
                        ", which names servers by id: name it by its id, \"" +
                        (id ? id->text() : "") + "\"");
    }
    return {};
}

// Strips the ".REGION" suffix from a server name, if present.
std::string_view short_name(std::string_view name, std::string_view region) {
    const bool has_region = name.size() > region.size() && name.ends_with(region) &&
                            name[name.size() - region.size() - 1] == '.';
    return has_region ? name.substr(0, name.size() - region.size() - 1) : name;
}

bool is_called(const schema::ServerInfo& server, const std::string& name) {
    return short_name(server.name(), server.region()) == short_name(name, server.region()) ||
           has_id(server, name);
}

bool names(const schema::RemovePeerRequest& request, const schema::ServerInfo& server) {
    return request.name().empty() ? has_id(server, request.id())
                                  : is_called(server, request.name());
}

// Finds the member that `operator raft remove-peer` names by ID or address.
Result<raft::RaftId> resolve_peer(const Group& group, const schema::RemovePeerRequest& named) {
    if (named.id().empty() == named.address().empty()) {
        return fail(Errc::invalid_argument, "name the peer either by its id or by its address");
    }
    const schema::RaftConfiguration configuration = raft_configuration(group);
    std::vector<const schema::RaftPeer*> meant;
    for (const schema::RaftPeer& peer : configuration.servers()) {
        if (named.id().empty() ? peer.address() == named.address() : has_id(peer, named.id())) {
            meant.push_back(&peer);
        }
    }
    const std::string described = named.id().empty() ? "the address \"" + named.address() + "\""
                                                     : "the id \"" + named.id() + "\"";
    if (meant.empty()) {
        // Nomad's clients match this text.
        return fail(Errc::not_found,
                    described + " was not found in the Raft configuration; " + list_them);
    }
    if (meant.size() > 1) {
        return fail(Errc::invalid_argument, std::to_string(meant.size()) + " peers have " +
                                                described + ": name the one by its id");
    }
    const schema::RaftPeer& peer = *meant.front();
    if (auto right = check_protocol(peer, named); !right) return tl::unexpected{right.error()};
    const raft::RaftId id{peer.raft_id()};
    if (group.is_only_voter(id)) {
        return fail(Errc::invalid_argument,
                    peer_label(peer) +
                        " is the last voter: the cluster cannot work without one; add another "
                        "server first");
    }
    return id;
}

bool may_still_run(const Group& group, raft::RaftId id, Instant now) {
    return group.known.heard_within(id, now, stopped_after);
}

// If several servers share the name, the silent one is chosen: a machine whose data directory was
// wiped comes back as a new server with its old name.
Result<raft::RaftId> resolve_server(const Group& group, Instant now,
                                    const schema::RemovePeerRequest& named) {
    std::vector<raft::RaftId> meant;
    for (const auto& [raft_id, server] : group.known.all()) {
        if (names(named, *server)) meant.emplace_back(raft_id);
    }
    const std::string& name = named.name().empty() ? named.id() : named.name();
    if (meant.empty()) {
        return fail(Errc::not_found,
                    "no server is named \"" + name + "\"; `server members` lists them");
    }
    if (meant.size() > 1) {
        std::erase_if(meant, [&](raft::RaftId id) {
            return id == group.raft.id() || may_still_run(group, id, now);
        });
    }
    if (meant.size() == 1) return meant.front();
    return fail(Errc::invalid_argument, "several servers are named \"" + name +
                                            "\": name the one by its id, as `server members "
                                            "-detailed` shows it");
}

Result<Removal> decide_departure(const Group& group, Instant now,
                                 const schema::RemovePeerRequest& named) {
    const auto meant = resolve_server(group, now, named);
    if (!meant) return tl::unexpected{meant.error()};
    const raft::RaftId id = *meant;
    const schema::ServerInfo& server = *group.known.find(id);
    if (group.is_only_voter(id)) {
        return fail(Errc::conflict,
                    server.name() + " is the only voter: the cluster cannot work without one");
    }
    if (id == group.raft.id()) return Removal{Removal::Way::hand_over, id};
    const bool for_good = named.departure() == schema::STAYS;
    if (for_good && may_still_run(group, id, now)) {
        return Removal{
            Removal::Way::wait, id, schema::STAYS,
            Error{Errc::conflict, server.name() + " still runs: stop it first, or it could not "
                                                  "come back with what it knows"}};
    }
    // A request that is retried after a lost response takes effect only once.
    if (!for_good && !group.is_member(id) && server.departure() != schema::STAYS) {
        return Removal{Removal::Way::done, id};
    }
    const bool has_row = group.view.server(id.value()) != nullptr;
    return Removal{has_row || !for_good ? Removal::Way::row_first : Removal::Way::configuration, id,
                   named.departure()};
}

}  // namespace

bool is_departure(const schema::Request& request) {
    return request.has_remove_peer() && (request.remove_peer().departure() != schema::STAYS ||
                                         !request.remove_peer().name().empty());
}

// A server that is shutting down names itself by ID, whereas operators use server names.
bool is_own_departure(const schema::ServerInfo& self, const schema::Request& request) {
    const schema::RemovePeerRequest& named = request.remove_peer();
    return named.departure() == schema::LEFT && has_id(self, named.id());
}

Result<Removal> decide_removal(const Group& group, Instant now, const schema::Request& request) {
    if (is_departure(request)) return decide_departure(group, now, request.remove_peer());
    const auto id = resolve_peer(group, request.remove_peer());
    if (!id) return tl::unexpected{id.error()};
    if (*id == group.raft.id()) return Removal{Removal::Way::hand_over, *id};
    const state::ServerPtr row = group.view.server(id->value());
    // a marked row would let it rejoin
    const bool marked = row && row->departure() != schema::STAYS;
    return Removal{marked ? Removal::Way::row_first : Removal::Way::configuration, *id};
}

}  // namespace drover::server
