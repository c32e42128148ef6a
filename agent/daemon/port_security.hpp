// Secures an agent's ports with its certificate, the gossip keys and the connection limits. The
// options that it returns point to it, so it must outlive every transport and dialer.
#pragma once

#include <memory>

#include "agent/config/config.hpp"
#include "agent/log/rate_limited.hpp"
#include "agent/rpc/certificate.hpp"
#include "agent/rpc/peer_rights.hpp"
#include "agent/server/membership/gossip_keyring.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// This class is thread-safe once load() has returned.
class PortSecurity {
public:
    // `config` must outlive this object.
    explicit PortSecurity(const Config& config) : config_{config} {}

    [[nodiscard]] Result<void> load(Poller& poller);
    void reload_certificate();

    // Returns the TLS, gossip key and limit options for a transport that listens on or dials this
    // port.
    [[nodiscard]] io::TransportOptions options_for(AgentPort port) const;
    // Adds a handshake with a random node id, as for a connection that only probes a server.
    [[nodiscard]] io::TransportOptions dial_options(AgentPort port) const;
    // Checks whether the peer may perform the action, and logs a rejection.
    [[nodiscard]] bool allows(const io::Peer& peer, PeerAction act);
    void log_rejection(const io::ConnectionRejected& event) {
        rejection_log_.rejected(event.remote, event.reason);
    }

    [[nodiscard]] const PeerRights& rights() const { return rights_; }
    // Returns null without TLS.
    [[nodiscard]] std::shared_ptr<const io::Credentials> credentials() const {
        return certificate_ ? certificate_->credentials() : nullptr;
    }
    // Returns null without a gossip key.
    [[nodiscard]] const std::shared_ptr<GossipKeyring>& gossip_keyring() const {
        return gossip_keyring_;
    }

private:
    const Config& config_;
    const PeerRights rights_{config_.region, config_.security.tls.verify_server_hostname};
    RateLimitedLog rejection_log_{"rpc"};
    std::unique_ptr<AgentCertificate> certificate_;
    std::shared_ptr<GossipKeyring> gossip_keyring_;
};

}  // namespace drover::agent
