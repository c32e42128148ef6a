// The part of ServerHost that deals with the other servers. It feeds connection events to the
// address book, and applies the book's decisions about where to send and which connections to keep.
#include <algorithm>
#include <utility>

#include "agent/log/log.hpp"
#include "agent/rpc/pending_response.hpp"
#include "agent/server/server_host.hpp"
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

server::ServerInfoPtr ServerHost::self() const {
    const std::lock_guard lock{mutex_};
    return self_;
}

// ---- events about other servers

void ServerHost::learn(const std::function<void(membership::AddressBook&, Instant)>& change) {
    std::vector<membership::AddressBook::LogMessage> events;
    {
        const std::lock_guard lock{mutex_};
        const Instant now = io::now();
        change(book_, now);
        sync_connections();
        notify_nodes();
        events = book_.take_log_messages(now);
    }
    for (const auto& one : events) {
        log(one.good ? LogLevel::info : LogLevel::warn, "server.members", one.text);
    }
}

void ServerHost::sync_connections() {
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

void ServerHost::peer_event(const io::PeerEvent& event) {
    std::optional<raft::RaftId> reconnected;
    std::visit(Match{[&](const io::PeerConnected& one) {
                         if (!one.dialled) meter_.accepted_connections.add(io::now());
                         const auto id = server_of(one.peer, one.address);
                         if (!id) return node_connected(one.peer.node);
                         learn([&](membership::AddressBook& book, Instant now) {
                             book.opened(now, *id, connection_of(one));
                             if (disconnected_.erase(*id) != 0) reconnected.emplace(*id);
                         });
                     },
                     [&](const io::PeerDisconnected& one) {
                         const auto id = server_of(one.peer, one.address);
                         if (!id) return node_disconnected(one.peer.node);
                         learn([&](membership::AddressBook& book, Instant now) {
                             book.closed(now, *id, connection_of(one));
                             if (*id == leader_) disconnected_.insert(*id);
                         });
                     },
                     [&](const io::DialFailed& one) {
                         learn([&](membership::AddressBook& book, Instant now) {
                             book.dial_failed(now, {one.address.text, one.address.node},
                                              one.reason);
                             query_peer_addresses(now);
                         });
                     },
                     [](const io::ConnectionRejected&) {}, [](const io::MessageTooLarge&) {}},
               event);
    if (!running_) return;
    if (reconnected) engine_->deliver(server::PeerReconnected{*reconnected});
    const raft::RaftId leader{leader_};
    std::unique_lock lock{mutex_};
    const bool is_lost = book_.is_lost(leader.value());
    lock.unlock();
    if (is_lost) engine_->deliver(server::PeerLost{leader});
}

void ServerHost::said(std::uint64_t raft_id, const std::string& address, std::int64_t told_at) {
    learn([&](membership::AddressBook& book, Instant now) {
        book.said(now, raft_id, address, told_at);
    });
}

void ServerHost::update_peers(const server::UpdatePeers& effect) {
    learn(
        [&](membership::AddressBook& book, Instant now) { book.registered(now, effect.servers); });
}

// Asks the reachable servers for the addresses of the missing ones. Two servers that changed their
// addresses at the same time cannot dial each other, but a third server knows both.
void ServerHost::query_peer_addresses(Instant now) {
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

std::optional<io::Address> ServerHost::destination(std::uint64_t raft_id) const {
    const std::lock_guard lock{mutex_};
    const membership::PeerEndpoint* const place = book_.place(raft_id);
    return place == nullptr ? std::nullopt : std::optional{address_of(*place)};
}

void ServerHost::send(const server::SendMessage& effect) {
    const auto to = destination(effect.to.value());
    if (!to) return;
    // Snapshot chunks use the general lane, so that they do not delay other Raft messages.
    const bool bulk = std::holds_alternative<server::SnapshotPart>(effect.message);
    transport_->send(*to, bulk ? io::Lane::general : io::Lane::raft,
                     server::encode_peer_message(effect.message));
}

void ServerHost::ask_server(std::uint64_t raft_id, server::RequestPtr request,
                            OnResponse on_response) {
    if (raft_id == raft_id_) {
        front_end_.ask(std::move(request), std::move(on_response));
        return;
    }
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

void ServerHost::moved(server::ServerInfoPtr self) {
    {
        const std::lock_guard lock{mutex_};
        self_ = self;
        book_.moved(self);
    }
    if (running_) engine_->deliver(server::SelfChanged{std::move(self)});
}

void ServerHost::leave(Duration timeout) {
    if (!running_) return;
    auto request = std::make_shared<schema::Request>();
    auto& removal = *request->mutable_remove_peer();
    removal.set_id(Uuid::from_raw(self()->id())->text());
    removal.set_departure(schema::LEFT);
    request->set_timeout_ns(timeout.count());
    PendingResponse pending;
    front_end_.ask_as_server(std::move(*request), pending.callback());
    const server::ResponsePtr response = pending.wait(timeout);
    if (!response) {
        log(LogLevel::warn, "server.members",
            "stopping as a member: the cluster did not confirm in time that this server may leave");
    } else if (response->has_failure()) {
        log(LogLevel::warn, "server.members",
            "stopping as a member: " + response->failure().message());
    } else {
        log(LogLevel::info, "server.members", "this server has left its cluster");
    }
}

// ---- the member list

std::vector<server::ServerInfoPtr> ServerHost::servers() const {
    const std::lock_guard lock{mutex_};
    return book_.servers();
}

schema::MemberList ServerHost::members() const {
    std::unique_lock lock{mutex_};
    schema::MemberList list = book_.members(io::now(), leader_);
    lock.unlock();
    regions_.complete(list);
    return list;
}

// The host answers member queries itself, because the engine does not know which connections are
// open.
bool ServerHost::answer_members_query(const schema::Request& request,
                                      const OnResponse& on_response) const {
    if (!request.has_query() || !request.query().has_members()) return false;
    if (!request.region().empty() && request.region() != config_.region) return false;
    auto response = std::make_shared<schema::Response>();
    response->set_request_id(request.request_id());
    *response->mutable_members() = members();
    on_response(std::move(response));
    return true;
}

}  // namespace drover::agent
