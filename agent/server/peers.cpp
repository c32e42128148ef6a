#include "agent/server/peers.hpp"

#include <utility>

#include "agent/log/log.hpp"
#include "engine/base/match.hpp"
#include "engine/membership/membership.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/wire.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration address_query_interval = std::chrono::seconds{1};
constexpr Duration peer_request_timeout = std::chrono::seconds{2};

io::Address address_of(const membership::PeerEndpoint& place) {
    return {place.address, place.node};
}

// Returns the peer's Raft id, or nullopt if the peer is a client node, which has no listen address.
std::optional<std::uint64_t> server_of(const io::Handshake& peer, const std::string& dialled) {
    const auto id = Uuid::from_text(peer.node);
    if (!id || (peer.address.empty() && dialled.empty())) return std::nullopt;
    return membership::raft_id_of(*id);
}

template <typename Event>
membership::PeerConnection connection_of(const Event& event) {
    return {event.peer.node, event.peer.address, event.address, event.remote};
}

}  // namespace

Peers::Peers(server::ServerInfoPtr self, ServerEngine& engine)
    : engine_{engine}, raft_id_{self->raft_id()}, self_{std::move(self)}, book_{self_} {}

void Peers::start(io::Transport& transport, const std::vector<server::ServerInfoPtr>& bootstrap) {
    learn([&](membership::AddressBook& book, Instant now) {
        transport_ = &transport;
        nodes_.start(transport);
        for (const auto& peer : bootstrap) book.configured(now, peer);
    });
}

server::ServerInfoPtr Peers::self() const {
    const std::lock_guard lock{mutex_};
    return self_;
}

// ---- events about other servers

void Peers::learn(const std::function<void(membership::AddressBook&, Instant)>& change) {
    std::vector<membership::AddressBook::LogMessage> events;
    {
        const std::lock_guard lock{mutex_};
        const Instant now = io::now();
        change(book_, now);
        sync_connections();
        nodes_.publish(server_list_for_nodes(book_, leader_));
        events = book_.take_log_messages(now);
    }
    for (const auto& one : events) {
        log(one.good ? LogLevel::info : LogLevel::warn, "server.members", one.text);
    }
}

void Peers::sync_connections() {
    if (transport_ == nullptr) return;
    std::set<membership::PeerEndpoint> desired;
    for (membership::PeerEndpoint& place : book_.places()) desired.insert(std::move(place));
    for (const membership::PeerEndpoint& place : kept_) {
        if (!desired.contains(place)) transport_->drop(address_of(place));
    }
    for (const membership::PeerEndpoint& place : desired) {
        if (!kept_.contains(place)) transport_->keep(address_of(place));
    }
    kept_ = std::move(desired);
}

void Peers::peer_event(const io::PeerEvent& event) {
    std::optional<raft::RaftId> reconnected;
    std::visit(
        Match{[&](const io::PeerConnected& one) {
                  const auto id = server_of(one.peer, one.address);
                  if (!id) {
                      const std::lock_guard lock{mutex_};
                      return nodes_.connected(one.peer.node, server_list_for_nodes(book_, leader_));
                  }
                  learn([&](membership::AddressBook& book, Instant now) {
                      book.opened(now, *id, connection_of(one));
                      if (disconnected_.erase(*id) != 0) reconnected.emplace(*id);
                  });
              },
              [&](const io::PeerDisconnected& one) {
                  const auto id = server_of(one.peer, one.address);
                  if (!id) {
                      const std::lock_guard lock{mutex_};
                      return nodes_.disconnected(one.peer.node);
                  }
                  learn([&](membership::AddressBook& book, Instant now) {
                      book.closed(now, *id, connection_of(one));
                      if (*id == leader_) disconnected_.insert(*id);
                  });
              },
              [&](const io::DialFailed& one) {
                  learn([&](membership::AddressBook& book, Instant now) {
                      book.dial_failed(now, {one.address.text, one.address.node}, one.reason);
                      query_peer_addresses(now);
                  });
              },
              [](const io::ConnectionRejected&) {}, [](const io::MessageTooLarge&) {}},
        event);
    if (!engine_.running()) return;
    if (reconnected) engine_.thread().deliver(server::PeerReconnected{*reconnected});
    const raft::RaftId leader{leader_};
    std::unique_lock lock{mutex_};
    const bool is_lost = book_.is_lost(leader.value());
    lock.unlock();
    if (is_lost) engine_.thread().deliver(server::PeerLost{leader});
}

void Peers::said(std::uint64_t raft_id, const std::string& address, std::int64_t told_at) {
    learn([&](membership::AddressBook& book, Instant now) {
        book.said(now, raft_id, address, told_at);
    });
}

void Peers::update(const server::UpdatePeers& effect) {
    learn(
        [&](membership::AddressBook& book, Instant now) { book.registered(now, effect.servers); });
}

void Peers::set_leader(std::uint64_t raft_id) {
    const bool had_none = leader_.exchange(raft_id) == 0;
    // The nodes were sent no server list while there was no leader.
    if (had_none && raft_id != 0) learn([](membership::AddressBook&, Instant) {});
}

// Asks the reachable servers for the addresses of the missing ones. Two servers that changed their
// addresses at the same time cannot dial each other, but a third server knows both.
void Peers::query_peer_addresses(Instant now) {
    if (transport_ == nullptr || !book_.has_unconnected_member()) return;
    if (now - last_address_query_ < address_query_interval) return;
    last_address_query_ = now;
    schema::Request request;
    request.mutable_query()->mutable_members();
    const std::string bytes = request.SerializeAsString();
    for (const membership::PeerEndpoint& place : book_.reached()) {
        transport_->request(address_of(place), bytes, peer_request_timeout,
                            [this](const io::RequestOutcome& outcome) {
                                schema::Response response;
                                if (!outcome || !schema::parse_repairing(*outcome, response))
                                    return;
                                if (!response.has_members()) return;
                                learn([&](membership::AddressBook& book, Instant) {
                                    book.heard_of(response.members());
                                });
                            });
    }
}

// ---- sending to other servers

std::optional<io::Address> Peers::destination(std::uint64_t raft_id) const {
    const std::lock_guard lock{mutex_};
    const membership::PeerEndpoint* const place = book_.place(raft_id);
    return place == nullptr ? std::nullopt : std::optional{address_of(*place)};
}

void Peers::send(const server::SendMessage& effect) {
    const auto to = destination(effect.to.value());
    if (!to) return;
    // Snapshot chunks use the general lane, so that they do not delay other Raft messages.
    const bool bulk = std::holds_alternative<server::SnapshotPart>(effect.message);
    transport_->send(*to, bulk ? io::Lane::general : io::Lane::raft,
                     server::encode_peer_message(effect.message));
}

void Peers::ask(std::uint64_t raft_id, const server::RequestPtr& request, OnResponse on_response) {
    auto answer = [on_response = std::move(on_response)](const io::RequestOutcome& outcome) {
        auto response = std::make_shared<schema::Response>();
        if (!outcome || !response->ParseFromString(*outcome))
            return on_response(
                schema::failed_response({Errc::no_leader, "the server does not answer"}));
        on_response(std::move(response));
    };
    const auto to = destination(raft_id);
    if (!to) return answer(tl::unexpected{io::RequestFailure{}});
    transport_->request(*to, request->SerializeAsString(), peer_request_timeout, std::move(answer));
}

std::string Peers::encode_for_caller(const schema::Response& response) const {
    if (response.node_written().servers().empty()) return response.SerializeAsString();
    schema::Response current = response;
    const std::lock_guard lock{mutex_};
    if (auto addresses = server_list_for_nodes(book_, leader_); !addresses.servers().empty())
        current.mutable_node_written()->mutable_servers()->Swap(addresses.mutable_servers());
    return current.SerializeAsString();
}

void Peers::moved(server::ServerInfoPtr self) {
    {
        const std::lock_guard lock{mutex_};
        self_ = self;
        book_.moved(self);
    }
    if (engine_.running()) engine_.thread().deliver(server::SelfChanged{std::move(self)});
}

// ---- the member list

std::vector<server::ServerInfoPtr> Peers::servers() const {
    const std::lock_guard lock{mutex_};
    return book_.servers();
}

schema::MemberList Peers::members() const {
    const std::lock_guard lock{mutex_};
    return book_.members(io::now(), leader_);
}

}  // namespace drover::agent
