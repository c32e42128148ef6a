#include "engine/membership/address_book.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"

namespace drover::membership {
namespace {

// Limits the peers that are neither members nor connected. The longest-silent peer is evicted
// first.
constexpr std::size_t non_members_max = 64;

std::string node_of(const schema::ServerInfo& server) {
    const auto id = Uuid::from_raw(server.id());
    return id ? id->text() : std::string{};
}

std::string port_of(const std::string& address) {
    const auto colon = address.rfind(':');
    return colon == std::string::npos ? std::string{"4647"} : address.substr(colon + 1);
}

bool stays(const ServerInfoPtr& row) { return row && row->departure() == schema::STAYS; }

}  // namespace

AddressBook::AddressBook(ServerInfoPtr self) : self_{std::move(self)} {}

// ---- inputs

AddressBook::Peer& AddressBook::find(Instant now, std::uint64_t peer) {
    const auto [found, is_new] = peers_.try_emplace(peer);
    if (is_new) found->second.since = now;
    return found->second;
}

void AddressBook::configured(Instant now, const ServerInfoPtr& server) {
    Peer& peer = find(now, server->raft_id());
    peer.configured = server->address();
    if (!peer.row) {
        peer.row = server;
        peer.best.node = node_of(*server);
    }
    choose(peer);
}

void AddressBook::registered(Instant now, std::vector<ServerInfoPtr> rows) {
    // Keep the address of a removed server, since there may still be messages for it.
    for (auto& [id, peer] : peers_) {
        const ServerInfoPtr row = std::exchange(peer.row, nullptr);
        if (row && peer.said.empty()) peer.heard_of = row->address();
    }
    for (ServerInfoPtr& row : rows) {
        Peer& peer = find(now, row->raft_id());
        if (std::string node = node_of(*row); !node.empty()) peer.best.node = std::move(node);
        peer.row = std::move(row);
    }
    for (auto& [id, peer] : peers_) choose(peer);
    evict_non_members();
}

void AddressBook::said(Instant now, std::uint64_t id, const std::string& address,
                       std::int64_t told_at) {
    if (address.empty() || id == self_->raft_id()) return;
    Peer& peer = find(now, id);
    if (told_at > peer.told_at) {
        peer.told_at = told_at;
        peer.said = address;
    } else if (told_at == 0) {
        peer.heard_of = address;
    }
    choose(peer);
    evict_non_members();
}

void AddressBook::heard_of(const schema::MemberList& others) {
    for (const schema::ServerMember& one : others.members()) {
        const auto known = peers_.find(one.server().raft_id());
        if (one.status() != "alive" || known == peers_.end()) continue;
        known->second.heard_of = one.server().address();
        choose(known->second);
    }
}

void AddressBook::opened(Instant now, std::uint64_t id, const PeerConnection& connection) {
    if (id == self_->raft_id()) return;
    Peer& peer = find(now, id);
    if (peer.connections.empty()) peer.since = now;
    peer.connections.push_back(connection);
    peer.best.node = connection.node;
    if (!connection.address.empty()) peer.said = connection.address;
    choose(peer);
    if (!connection.dialled.empty() && candidate_addresses(peer).front() == connection.dialled)
        peer.failure.reset();
}

void AddressBook::closed(Instant now, std::uint64_t id, const PeerConnection& connection) {
    const auto known = peers_.find(id);
    if (known == peers_.end()) return;
    auto& connections = known->second.connections;
    const auto ended = std::ranges::find(connections, connection);
    if (ended == connections.end()) return;
    connections.erase(ended);
    choose(known->second);
    if (!connections.empty()) return;
    known->second.since = now;
    evict_non_members();
}

void AddressBook::dial_failed(Instant now, const PeerEndpoint& place, const std::string& reason) {
    for (auto& [id, peer] : peers_) {
        if (peer.best.node != place.node) continue;
        const std::vector<std::string> known = candidate_addresses(peer);
        if (known.empty() || known.front() != place.address) continue;
        if (!peer.failure || peer.failure->address != place.address) {
            peer.failure = Failure{place.address, reason, now};
        }
        peer.failure->reason = reason;
    }
}

bool AddressBook::is_lost(std::uint64_t peer) const {
    const auto known = peers_.find(peer);
    return known != peers_.end() && known->second.connections.empty() && known->second.failure;
}

void AddressBook::evict_non_members() {
    const auto is_non_member = [](const auto& entry) {
        return !entry.second.row && entry.second.configured.empty() &&
               entry.second.connections.empty();
    };
    while (std::ranges::count_if(peers_, is_non_member) > std::ptrdiff_t{non_members_max}) {
        auto oldest = peers_.end();
        for (auto one = peers_.begin(); one != peers_.end(); ++one) {
            if (!is_non_member(*one)) continue;
            if (oldest == peers_.end() || one->second.since < oldest->second.since) oldest = one;
        }
        peers_.erase(oldest);
    }
}

// ---- addresses

// Returns the address advertised on the newest connection. Older connections may date from before
// the server moved.
std::string AddressBook::connected_address(const Peer& peer) {
    for (auto one = peer.connections.rbegin(); one != peer.connections.rend(); ++one) {
        if (!one->address.empty()) return one->address;
    }
    return {};
}

std::string AddressBook::reached_at(const Peer& peer) {
    for (auto one = peer.connections.rbegin(); one != peer.connections.rend(); ++one) {
        if (!one->dialled.empty()) return one->dialled;
    }
    return {};
}

// Returns the peer's candidate addresses, best first and without duplicates.
std::vector<std::string> AddressBook::candidate_addresses(const Peer& peer) {
    std::vector<std::string> all;
    for (std::string address :
         {connected_address(peer), peer.said, peer.row ? peer.row->address() : std::string{},
          peer.heard_of, peer.configured}) {
        if (address.empty() || std::ranges::find(all, address) != all.end()) continue;
        all.push_back(std::move(address));
    }
    return all;
}

// Returns the addresses to dial. A working address stays in use until the advertised address works.
std::vector<std::string> AddressBook::addresses_to_dial(const Peer& peer) {
    std::vector<std::string> all = candidate_addresses(peer);
    const std::string there = reached_at(peer);
    if (there.empty()) return all;
    if (there == all.front()) return {there};
    return {there, all.front()};
}

void AddressBook::choose(Peer& peer) {
    const std::vector<std::string> all = addresses_to_dial(peer);
    peer.best.address = all.empty() ? std::string{} : all.front();
}

const PeerEndpoint* AddressBook::place(std::uint64_t id) const {
    const auto known = peers_.find(id);
    if (known == peers_.end() || known->second.best.address.empty()) return nullptr;
    return &known->second.best;
}

std::vector<PeerEndpoint> AddressBook::places() const {
    std::vector<PeerEndpoint> all;
    for (const auto& [id, peer] : peers_) {
        if (id == self_->raft_id() || !stays(peer.row)) continue;
        for (std::string& address : addresses_to_dial(peer))
            all.push_back({std::move(address), peer.best.node});
    }
    std::ranges::sort(all);
    return all;
}

std::vector<PeerEndpoint> AddressBook::reached() const {
    std::vector<PeerEndpoint> all;
    for (const auto& [id, peer] : peers_) {
        if (!stays(peer.row)) continue;
        if (std::string there = reached_at(peer); !there.empty())
            all.push_back({std::move(there), peer.best.node});
    }
    return all;
}

bool AddressBook::has_unconnected_member() const {
    return std::ranges::any_of(peers_, [this](const auto& entry) {
        return entry.first != self_->raft_id() && stays(entry.second.row) &&
               entry.second.connections.empty();
    });
}

std::vector<ServerInfoPtr> AddressBook::servers() const {
    std::vector<ServerInfoPtr> all;
    for (const auto& [id, peer] : peers_) {
        if (peer.row && !peer.row->id().empty()) all.push_back(peer.row);
    }
    return all;
}

// ---- health

// Describes the problem if the peer is connected but its advertised address cannot be dialled.
std::string AddressBook::one_way(Instant now, const Peer& peer) {
    if (!peer.row || peer.connections.empty() || !peer.failure) return {};
    const Failure& failure = *peer.failure;
    // Allow time to dial a peer that has just come back.
    if (now - std::max(failure.since, peer.since) < grace_period) return {};
    if (failure.address != candidate_addresses(peer).front()) return {};
    return peer.row->name() + " says that it listens at " + failure.address +
           ", and no connection can be made there (" + failure.reason + "): open TCP port " +
           port_of(failure.address) + " on it, or set advertise.rpc";
}

std::string AddressBook::problem(Instant now, const Peer& peer) {
    if (!stays(peer.row)) return {};
    if (!peer.connections.empty()) return one_way(now, peer);
    if (now - peer.since < grace_period) return {};
    const std::vector<std::string> known = candidate_addresses(peer);
    if (known.empty()) return peer.row->name() + " never said where it listens: start it";
    return peer.row->name() + " cannot be reached at " + known.front() +
           (peer.failure && peer.failure->address == known.front()
                ? " (" + peer.failure->reason + ")"
                : "") +
           ": start it, or open TCP port " + port_of(known.front()) + " on it";
}

std::optional<AddressBook::PeerStatus> AddressBook::standing(Instant now, std::uint64_t id) const {
    const auto known = peers_.find(id);
    if (known == peers_.end()) return std::nullopt;
    const Peer& peer = known->second;
    return PeerStatus{!peer.connections.empty(), peer.since, problem(now, peer)};
}

schema::MemberList AddressBook::members(Instant now, std::uint64_t leader) const {
    schema::MemberList list;
    const auto add = [&](const schema::ServerInfo& server, bool alive) -> schema::ServerMember& {
        schema::ServerMember& one = *list.add_members();
        *one.mutable_server() = server;
        const bool leaves = server.departure() == schema::LEFT;
        one.set_status(leaves ? (alive ? "leaving" : "left") : (alive ? "alive" : "failed"));
        one.set_leader(server.raft_id() == leader);
        return one;
    };
    schema::ServerInfo self = *self_;
    if (const auto known = peers_.find(self.raft_id()); known != peers_.end() && known->second.row)
        self.set_departure(known->second.row->departure());
    add(self, true);
    for (const auto& [id, peer] : peers_) {
        if (id == self_->raft_id() || !peer.row || peer.row->id().empty()) continue;
        schema::ServerMember& one = add(*peer.row, !peer.connections.empty());
        if (const auto known = candidate_addresses(peer); !known.empty())
            one.mutable_server()->set_address(known.front());
        one.set_trouble(problem(now, peer));
    }
    return list;
}

std::vector<AddressBook::LogMessage> AddressBook::take_log_messages(Instant now) {
    std::vector<LogMessage> all;
    for (auto& [id, peer] : peers_) {
        const std::string wrong = one_way(now, peer);
        if (!wrong.empty() && !std::exchange(peer.reported, true)) {
            all.push_back({false, wrong});
        } else if (peer.reported && !peer.failure && peer.row && !reached_at(peer).empty()) {
            peer.reported = false;
            all.push_back(
                {true, peer.row->name() + " takes connections at " + reached_at(peer) + " again"});
        }
    }
    return all;
}

}  // namespace drover::membership
