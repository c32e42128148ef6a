// A server reaches a node over a connection that the node has dialled. An agent that is both speaks
// to the other servers as a server, so its node dials each of them once more, under its own id.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "io/transport/transport.hpp"

namespace drover::agent {

class NodeLines {
public:
    using OnStream = std::function<void(const io::Peer&, std::string opening, io::Stream)>;

    // `options` are those of a node that only dials.
    [[nodiscard]] static Result<std::unique_ptr<NodeLines>> start(io::TransportOptions options,
                                                                  OnStream on_stream);

    // Of the server's transport: the node is connected wherever the server has dialled.
    void peer_event(const io::PeerEvent& event);
    // No stream comes after it.
    void stop();

private:
    NodeLines() = default;

    std::mutex mutex_;                          // guards what follows
    std::unique_ptr<io::Transport> transport_;  // null after stop()
    std::map<std::string, int> dialled_;        // the server's connections, by address
};

}  // namespace drover::agent
