#include "agent/daemon/port_security.hpp"

#include <utility>

#include "agent/config/release.hpp"
#include "agent/config/tls.hpp"
#include "agent/daemon/mint.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

constexpr std::uint32_t protocol_version = 1;

io::TransportKey transport_key_of(const std::shared_ptr<GossipKeyring>& keyring) {
    static constexpr std::string_view purpose = "handshake";
    // Both sides log this error, so its text does not say which side lacks the key.
    const auto check = [keyring](const std::string& proof) -> Result<void> {
        if (keyring->unseal(proof, purpose)) return {};
        return fail(Errc::permission_denied,
                    proof.empty() ? "only one side encrypts the serf port; set server.encrypt to "
                                    "the same key on every server"
                                  : "the two servers have different gossip keys; copy "
                                    "server/serf.keyring in data_dir from a member and restart");
    };
    return {[keyring] { return keyring->seal("", purpose); }, check};
}

}  // namespace

Result<void> PortSecurity::load(Poller& poller) {
    const SecuritySettings& security = config_.security;
    if (security.tls.http || security.tls.rpc) {
        auto loaded = AgentCertificate::load(config_, rights_, poller);
        if (!loaded) return tl::unexpected{loaded.error()};
        certificate_ = std::move(*loaded);
    }
    if (!config_.server.enabled) return {};
    const std::string file = config_.server_dir() + "/serf.keyring";
    auto opened = GossipKeyring::open(file, security.gossip_key);
    if (!opened) return tl::unexpected{opened.error()};
    gossip_keyring_ = std::move(*opened);
    if (!gossip_keyring_) return {};
    if (security.gossip_key.empty()) {
        log(LogLevel::info, "server.join",
            "the serf port is encrypted with the keys in " + file +
                "; delete that file to turn encryption off");
    } else if (gossip_keyring_->contents().keys.front() != security.gossip_key) {
        log(LogLevel::warn, "server.join",
            "server.encrypt has no effect: the keys in " + file +
                " take precedence. Change them with `drover operator gossip keyring`, or delete "
                "the file");
    }
    return {};
}

void PortSecurity::reload_certificate() {
    if (certificate_) certificate_->reload();
}

io::TransportOptions PortSecurity::options_for(AgentPort port) const {
    const SecuritySettings& security = config_.security;
    io::TransportOptions options;
    options.handshake_timeout = timeout_of(security.limits.rpc_handshake_timeout);
    // A node's templates may hold HubLimits::lookups_max blocking queries open, and its heartbeats
    // must still get through. Another region may forward as many.
    options.incoming_requests_max = 12288;
    options.connections_per_address_max = security.limits.rpc_max_conns_per_client;
    // The serf port also needs TLS, because any peer on it can add a server to the cluster.
    if (security.tls.rpc) {
        options.tls = io::TransportTls{certificate_->credentials(), security.tls.rpc_upgrade_mode,
                                       [this, port](const io::Peer& peer, bool dialled) {
                                           return rights_.admit(peer, port, dialled);
                                       }};
    }
    if (port == AgentPort::serf && gossip_keyring_) options.key = transport_key_of(gossip_keyring_);
    return options;
}

io::TransportOptions PortSecurity::dial_options(AgentPort port) const {
    io::TransportOptions options = options_for(port);
    options.self.lane = io::Lane::general;
    options.self.region = config_.region;
    options.self.node = mint_id().text();
    options.self.release = release;
    options.self.protocol_min = options.self.protocol_max = protocol_version;
    return options;
}

bool PortSecurity::allows(const io::Peer& peer, PeerAction act) {
    const auto allowed = rights_.check(peer, act);
    if (!allowed) rejection_log_.warn(allowed.error().message);
    return allowed.has_value();
}

}  // namespace drover::agent
