// A certificate proves that its owner is a node, and not which one. A stream to a node carries the
// caller's token, so a server opens none over a connection until the secret in its handshake has
// turned out to be the registered one of that node.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "engine/server/boundary.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class NodeProofs {
public:
    // Asks this server, and calls back exactly once, on any thread.
    using Ask = std::function<void(server::RequestPtr, std::function<void(server::ResponsePtr)>)>;

    // It uses `transport` until stop().
    NodeProofs(Rounds& rounds, io::Transport& transport, Ask ask);

    void peer_event(const io::PeerEvent& event);
    void stop();

private:
    struct Claims;
    std::shared_ptr<Claims> claims_;  // answers may come after this object has gone
    std::unique_ptr<Rounds::Turn> turn_;
};

}  // namespace drover::agent
