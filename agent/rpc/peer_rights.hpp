// What the other end of a connection between agents may do. The name in its certificate gives its
// role and its region: server.REGION.nomad or client.REGION.nomad. Every connection and every kind
// of message is decided here, and nowhere else.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/result.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

enum class AgentPort : std::uint8_t { rpc, serf };

enum class PeerAct : std::uint8_t {
    // A node or a server may do these.
    connect,
    send_request,
    open_stream,
    // Only a server may do these.
    answer_dial,
    pose_as_server,
    send_peer_message,
    name_servers,
    join,
};

class PeerRights {
public:
    // `checks_names` is tls.verify_server_hostname; without it every certificate may do everything.
    PeerRights(const std::string& region, bool checks_names);

    // A peer without a certificate may do everything: the transport lets one in only where TLS is
    // off or tls.rpc_upgrade_mode is on.
    [[nodiscard]] Result<void> check(const io::Peer& peer, PeerAct act) const;
    // At the handshake, for what the peer says of itself there.
    [[nodiscard]] Result<void> admit(const io::Peer& peer, AgentPort port, bool dialled) const;

private:
    std::string server_name_, node_name_;
    bool checks_names_;
};

}  // namespace drover::agent
