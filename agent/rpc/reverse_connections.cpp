#include "agent/rpc/reverse_connections.hpp"

#include <utility>

namespace drover::agent {

Result<std::unique_ptr<ReverseConnections>> ReverseConnections::start(io::TransportOptions options,
                                                                      OnStream on_stream) {
    io::TransportHandlers handlers;
    handlers.on_stream = std::move(on_stream);
    // Servers push the server list to connected nodes. This node ignores the list, because it sends
    // requests only to its own agent's server.
    handlers.on_request = [](const io::Peer&, const std::string&, const io::Responder& responder) {
        responder.respond({});
    };
    auto started = io::Transport::start(std::move(options), std::move(handlers));
    if (!started) return tl::unexpected{started.error()};
    std::unique_ptr<ReverseConnections> lines{new ReverseConnections};
    lines->transport_ = std::move(*started);
    return lines;
}

void ReverseConnections::peer_event(const io::PeerEvent& event) {
    strand_.post([this, event] { follow(event); });
}

void ReverseConnections::follow(const io::PeerEvent& event) {
    if (const auto* come = std::get_if<io::PeerConnected>(&event); come && come->dialled) {
        if (++dialled_[come->address] == 1) transport_->keep(io::Address{come->address});
    }
    if (const auto* gone = std::get_if<io::PeerDisconnected>(&event); gone && gone->dialled) {
        const auto existing = dialled_.find(gone->address);
        if (existing == dialled_.end() || --existing->second > 0) return;
        dialled_.erase(existing);
        transport_->drop(io::Address{gone->address});
    }
}

void ReverseConnections::stop() {
    strand_.stop();
    transport_.reset();
}

}  // namespace drover::agent
