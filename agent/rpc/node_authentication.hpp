// Verifies which node is behind a connection. A TLS certificate proves only that the peer is some
// node, and a stream to a node carries the caller's ACL token. A server therefore opens no stream
// over a connection until the secret in its handshake matches the node's registered secret.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "agent/log/rate_limited.hpp"
#include "engine/server/request_ptr.hpp"
#include "io/runtime/strand.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class NodeAuthenticator {
public:
    // Sends a request to this agent's server, and calls back exactly once, on any thread.
    using Ask = std::function<void(server::RequestPtr, std::function<void(server::ResponsePtr)>)>;

    // `transport` must stay valid until stop() is called.
    NodeAuthenticator(io::Transport& transport, Ask ask)
        : transport_{transport}, ask_{std::move(ask)} {}

    void peer_event(const io::PeerEvent& event);
    void stop() { strand_.stop(); }

private:
    struct Claim {
        std::string remote;
        Uuid node;
        std::string secret;
        Instant since;
    };

    [[nodiscard]] bool is_open(const Claim& claim) const;
    void verify(const Claim& claim);
    void on_response(const Claim& claim, const schema::Response& response);

    io::Transport& transport_;
    const Ask ask_;
    RateLimitedLog refusals_{"rpc"};
    std::map<std::string, Instant> open_;  // the `since` of each unconfirmed claim, by `remote`
    io::Strand strand_;
};

}  // namespace drover::agent
