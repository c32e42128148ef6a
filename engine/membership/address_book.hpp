// Tracks the other servers' addresses: which servers are reachable, where to send to each, and
// which connection problems to report.
//
// A server advertises its address when it opens a connection, in its card in the join handshake,
// and in its row of the replicated servers table. The order of preference is: the address from an
// open connection, the server's last advertisement, its row, and what other servers report. The
// configured address always remains as a fallback. While there is no connection, all candidates are
// dialled in parallel, so that a dead address causes no delay.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/schema/server.pb.h"

namespace drover::schema {
class MemberList;
}  // namespace drover::schema

namespace drover::membership {

using ServerInfoPtr = std::shared_ptr<const schema::ServerInfo>;

// One connection to another server. There may be several to the same server.
struct PeerConnection {
    std::string node;     // the peer's ID, as text
    std::string address;  // the address that the peer advertises
    std::string dialled;  // the address that this server dialled; empty if the peer dialled
    std::string remote;   // the peer's end of the connection
    friend bool operator==(const PeerConnection&, const PeerConnection&) = default;
};

// An address to dial, and the server expected there. An address can pass to another server.
struct PeerEndpoint {
    std::string address;
    std::string node;
    friend auto operator<=>(const PeerEndpoint&, const PeerEndpoint&) = default;
};

class AddressBook {
public:
    // An unreachable address is reported only after this long, so that restarts are not reported.
    static constexpr Duration grace_period = std::chrono::seconds{3};

    explicit AddressBook(ServerInfoPtr self);

    // ---- inputs

    // Updates the metadata that this server advertises.
    void moved(ServerInfoPtr self) { self_ = std::move(self); }
    void configured(Instant now, const ServerInfoPtr& server);
    // Replaces all rows of the replicated servers table. The rows may be outdated.
    void registered(Instant now, std::vector<ServerInfoPtr> rows);
    // Records an address that the peer advertised other than by opening a connection. `told_at` is
    // the peer's timestamp, or 0 if it sent none. An advertisement older than the last one is
    // ignored.
    void said(Instant now, std::uint64_t peer, const std::string& address, std::int64_t told_at);
    // Records the addresses in another server's member list.
    void heard_of(const schema::MemberList& others);
    void opened(Instant now, std::uint64_t peer, const PeerConnection& connection);
    void closed(Instant now, std::uint64_t peer, const PeerConnection& connection);
    void dial_failed(Instant now, const PeerEndpoint& place, const std::string& reason);

    // ---- queries

    // Whether no connection to the peer is open, and the last dial of it has failed.
    [[nodiscard]] bool is_lost(std::uint64_t peer) const;
    // Returns where to send to the peer, or null if no address is known. The pointer is valid until
    // the next input.
    [[nodiscard]] const PeerEndpoint* place(std::uint64_t peer) const;
    // Returns the endpoints to stay connected to or to dial, for all members, sorted.
    [[nodiscard]] std::vector<PeerEndpoint> places() const;
    // Returns the members that this server has dialled successfully.
    [[nodiscard]] std::vector<PeerEndpoint> reached() const;
    // Whether some member has no connection. Other servers may know its address.
    [[nodiscard]] bool has_unconnected_member() const;
    [[nodiscard]] std::vector<ServerInfoPtr> servers() const;

    struct PeerStatus {
        bool alive{};  // a connection is open
        Instant since;
        std::string problem;  // a problem and its remedy, or empty
    };
    [[nodiscard]] std::optional<PeerStatus> standing(Instant now, std::uint64_t peer) const;
    [[nodiscard]] schema::MemberList members(Instant now, std::uint64_t leader) const;

    // A log line. One is produced when a connected server cannot be dialled, and one when it can be
    // dialled again.
    struct LogMessage {
        bool good{};
        std::string text;
    };
    [[nodiscard]] std::vector<LogMessage> take_log_messages(Instant now);

private:
    struct Failure {
        std::string address;
        std::string reason;
        Instant since;
    };
    struct Peer {
        ServerInfoPtr row;                        // the configured entry until a row exists
        std::vector<PeerConnection> connections;  // newest last
        std::string said;                         // the address that the peer last advertised
        std::int64_t told_at{};                   // timestamp of the peer's newest card
        std::string heard_of;
        std::string configured;
        Instant since;
        std::optional<Failure> failure;  // last failure to dial the advertised address
        bool reported{};
        PeerEndpoint best;  // where to send; the preferred address to dial
    };

    [[nodiscard]] static std::string connected_address(const Peer& peer);
    [[nodiscard]] static std::string reached_at(const Peer& peer);
    [[nodiscard]] static std::vector<std::string> candidate_addresses(const Peer& peer);
    [[nodiscard]] static std::vector<std::string> addresses_to_dial(const Peer& peer);
    [[nodiscard]] static std::string one_way(Instant now, const Peer& peer);
    [[nodiscard]] static std::string problem(Instant now, const Peer& peer);
    Peer& find(Instant now, std::uint64_t peer);
    static void choose(Peer& peer);
    void evict_non_members();

    ServerInfoPtr self_;
    std::map<std::uint64_t, Peer> peers_;
};

}  // namespace drover::membership
