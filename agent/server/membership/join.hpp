// Runs the join handshake (engine/membership) for real, on the serf port. Once this server is a
// member of its cluster it answers newcomers, and hears of servers that have moved. It also
// greets the servers of other regions, and carries the requests and streams between regions.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/server/membership/gossip_keyring.hpp"
#include "agent/server/membership/other_regions.hpp"
#include "agent/streams/stream_route.hpp"
#include "engine/base/result.hpp"
#include "engine/membership/membership.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

struct JoinHandlers {
    // Called once: start the server with these as its first voters. Empty: an existing cluster will
    // make contact.
    std::function<void(std::vector<membership::Card> founders)> on_decided;
    // A newcomer wants to be added to the cluster that this server belongs to. One whose card says
    // `outside` was a member, and may come back only while the cluster keeps its row.
    std::function<void(membership::Card newcomer)> on_newcomer;
    // Something new is known of another server of this region: where it listens, say. May be empty.
    std::function<void(membership::Card card)> on_card = {};
    // Another server has greeted this one, as it does again and again. May be empty.
    std::function<void(const membership::Card& card)> on_greeting = {};
    // False for a peer whose certificate is of another region: it may only greet as a server of
    // one. May be empty.
    std::function<bool(const io::Peer& peer)> is_of_region = {};
    // False for a peer whose certificate is not for the region that it names. May be empty.
    std::function<bool(const io::Peer& peer)> is_of_its_region = {};
    // The list of Federation::servers() has changed. May be empty, as may the next two.
    std::function<void(std::vector<membership::RemoteServer>)> on_members = {};
    // Another region has sent a request. The result is called if the sender stops waiting.
    using Reply = std::function<void(const std::string& bytes)>;
    std::function<std::function<void()>(const std::string& bytes, Reply)> on_forwarded = {};
    std::function<void(const std::string& opening, io::Stream stream)> on_stream = {};
};

class Join {
public:
    // `options` say where to listen and how to admit peers. With a `keyring`, every message is
    // encrypted. What was promised is kept in `promise_file`.
    [[nodiscard]] static Result<std::unique_ptr<Join>> start(io::TransportOptions options,
                                                             std::shared_ptr<GossipKeyring> keyring,
                                                             membership::Config config,
                                                             const std::string& promise_file,
                                                             std::shared_ptr<OtherRegions> regions,
                                                             JoinHandlers handlers);
    ~Join();
    Join(const Join&) = delete;
    Join& operator=(const Join&) = delete;

    // Greets servers at these serf addresses too, from now on.
    void greet(std::vector<std::string> addresses);
    // A request to the keyring of the server at this serf address.
    void ask(const std::string& address, std::string bytes, io::RequestCallback callback);
    // These two reach on_forwarded and on_stream of a server in another region.
    io::RequestId forward(const membership::Card& to, const std::string& bytes, Duration timeout,
                          io::RequestCallback callback);
    [[nodiscard]] StreamRoute route_stream(const membership::Card& to,
                                           const std::string& opening) const;
    void cancel(io::RequestId request);
    // See Federation for these two.
    void set_status(membership::StatusPtr status);
    void force_leave(std::string name, bool prunes);
    void became_member();
    // The server has left its cluster, or was taken for dead, and may come back: it asks for that
    // until became_member().
    void lost_membership();
    // What the others are to be told of this server from now on.
    void moved(membership::Card self);

private:
    struct Impl;
    explicit Join(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
