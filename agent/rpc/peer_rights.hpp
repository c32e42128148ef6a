// Decides what the peer of a connection between agents may do. The name in the peer's certificate
// gives its role and region: server.REGION.nomad or client.REGION.nomad. All such decisions, for
// connections and for each kind of message, are made here.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/result.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

enum class AgentPort : std::uint8_t { rpc, serf };

enum class PeerAction : std::uint8_t {
    // Clients and servers may perform these actions.
    connect,
    send_request,
    open_stream,
    // Only servers may perform these actions.
    answer_dial,
    connect_as_server,
    send_peer_message,
    name_servers,
    join,
};

class PeerRights {
public:
    // `checks_names` is tls.verify_server_hostname. If it is false, every certificate may perform
    // every action.
    PeerRights(const std::string& region, bool checks_names);

    // A peer without a certificate may perform every action. The transport admits such a peer only
    // if TLS is off or tls.rpc_upgrade_mode is on.
    [[nodiscard]] Result<void> check(const io::Peer& peer, PeerAction act) const;
    // Checks at the handshake that the peer's certificate permits the role that the peer claims.
    [[nodiscard]] Result<void> admit(const io::Peer& peer, AgentPort port, bool dialled) const;

private:
    std::string server_name_, node_name_;
    bool checks_names_;
};

}  // namespace drover::agent
