// Connects the node of a combined server and client agent to the other servers. A server can reach
// a node only over a connection that the node has dialled. The agent's existing connections
// identify it as a server, so its node dials each server again under the node id.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "io/runtime/strand.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class ReverseConnections {
public:
    using OnStream = std::function<void(const io::Peer&, std::string opening, io::Stream)>;

    // `options` must describe a node, which dials and does not listen.
    [[nodiscard]] static Result<std::unique_ptr<ReverseConnections>> start(
        io::TransportOptions options, OnStream on_stream);

    // Receives the events of the server's transport. The node connects to every address that the
    // server has dialled.
    void peer_event(const io::PeerEvent& event);
    // No stream is delivered after this call.
    void stop();

private:
    ReverseConnections() = default;

    void follow(const io::PeerEvent& event);

    std::unique_ptr<io::Transport> transport_;  // null after stop()
    std::map<std::string, int> dialled_;        // number of the server's connections, by address
    io::Strand strand_;
};

}  // namespace drover::agent
