// Verifies which node is behind a connection. A TLS certificate proves only that the peer is some
// node, and a stream to a node carries the caller's ACL token. A server therefore opens no stream
// over a connection until the secret in its handshake matches the node's registered secret.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "engine/server/boundary.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class NodeAuthenticator {
public:
    // Sends a request to this agent's server, and calls back exactly once, on any thread.
    using Ask = std::function<void(server::RequestPtr, std::function<void(server::ResponsePtr)>)>;

    // `transport` must stay valid until stop() is called.
    NodeAuthenticator(Poller& poller, io::Transport& transport, Ask ask);

    void peer_event(const io::PeerEvent& event);
    void stop();

private:
    struct Claims;
    std::shared_ptr<Claims> claims_;  // shared, because responses may outlive this object
    std::unique_ptr<Poller::Handle> turn_;
};

}  // namespace drover::agent
