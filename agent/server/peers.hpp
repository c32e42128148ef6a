// A server's view of the other servers: where they are, and which one leads. It feeds connection
// events to the address book, and applies the book's decisions about where to send and which
// connections to keep.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/rpc/ask_server.hpp"
#include "agent/server/connected_nodes.hpp"
#include "agent/server/server_engine.hpp"
#include "engine/membership/address_book.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// This class is thread-safe. The transport's callbacks point to this object, so the transport must
// be destroyed first.
class Peers {
public:
    Peers(server::ServerInfoPtr self, ServerEngine& engine);

    // Begins to connect to the known servers, and to the first voters of a new cluster.
    void start(io::Transport& transport, const std::vector<server::ServerInfoPtr>& bootstrap);

    // ---- inputs

    void peer_event(const io::PeerEvent& event);
    // Records the address that a server has advertised outside a connection's handshake. `told_at`
    // is that server's time in Unix nanoseconds, or 0.
    void said(std::uint64_t raft_id, const std::string& address, std::int64_t told_at);
    void update(const server::UpdatePeers& effect);
    // Only the engine's thread calls this.
    void set_leader(std::uint64_t raft_id);
    // Replaces the metadata that this server advertises.
    void moved(server::ServerInfoPtr self);

    // ---- sending

    // A message to a server without a known address is dropped.
    void send(const server::SendMessage& effect);
    // Sends a request to another server's host. The response holds a failure if that server does
    // not answer in time.
    void ask(std::uint64_t raft_id, const server::RequestPtr& request, OnResponse on_response);
    // Replaces the server list in a response to a node with the current one, because the replicated
    // list may hold an address that a server has just given up.
    [[nodiscard]] std::string encode_for_caller(const schema::Response& response) const;

    // ---- queries

    [[nodiscard]] server::ServerInfoPtr self() const;
    [[nodiscard]] std::uint64_t own_raft_id() const { return raft_id_; }
    // Returns the leader's Raft id, or 0 while this server knows of none.
    [[nodiscard]] std::uint64_t leader() const { return leader_; }
    [[nodiscard]] std::optional<io::Address> destination(std::uint64_t raft_id) const;
    // Returns the rows of the replicated servers table.
    [[nodiscard]] std::vector<server::ServerInfoPtr> servers() const;
    // Returns the same servers with the state of this server's connections to them.
    [[nodiscard]] schema::MemberList members() const;

private:
    // Changes the address book under the mutex, and then applies what follows from it.
    void learn(const std::function<void(membership::AddressBook&, Instant)>& change);
    // The caller of these two functions holds the mutex.
    void sync_connections();
    void query_peer_addresses(Instant now);

    ServerEngine& engine_;
    const std::uint64_t raft_id_;
    std::atomic<std::uint64_t> leader_{0};

    // The mutex guards the members below. It is held during calls to the transport, so
    // that connections and nodes learn of the book's changes in their order.
    mutable std::mutex mutex_;
    server::ServerInfoPtr self_;
    io::Transport* transport_{};  // set once, by start(), before the engine sends anything
    membership::AddressBook book_;
    std::set<membership::PeerEndpoint> kept_;  // the endpoints that the transport keeps dialling
    std::set<std::uint64_t> disconnected_;     // leaders that have lost a connection to this server
    Instant last_address_query_;
    ConnectedNodes nodes_;
};

}  // namespace drover::agent
