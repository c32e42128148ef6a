// Secures the agent's ports with its certificate, the gossip keys and the connection limits.
#include <utility>

#include "agent/config/tls.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "agent/server/membership/gossip_rotation.hpp"
#include "engine/schema/server.pb.h"
#include "engine/state/rules/global_rows.hpp"

namespace drover::agent {
namespace {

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

Result<void> Agent::Impl::load_secrets() {
    const SecuritySettings& security = config_.security;
    if (security.tls.http || security.tls.rpc) {
        auto loaded = AgentCertificate::load(config_, rights, poller);
        if (!loaded) return tl::unexpected{loaded.error()};
        certificate = std::move(*loaded);
    }
    if (!config_.server.enabled) return {};
    const std::string file = config_.server_dir() + "/serf.keyring";
    auto opened = GossipKeyring::open(file, security.gossip_key);
    if (!opened) return tl::unexpected{opened.error()};
    gossip_keyring = std::move(*opened);
    if (!gossip_keyring) return {};
    if (security.gossip_key.empty()) {
        log(LogLevel::info, "server.join",
            "the serf port is encrypted with the keys in " + file +
                "; delete that file to turn encryption off");
    } else if (gossip_keyring->contents().keys.front() != security.gossip_key) {
        log(LogLevel::warn, "server.join",
            "server.encrypt has no effect: the keys in " + file +
                " take precedence. Change them with `drover operator gossip keyring`, or delete "
                "the file");
    }
    return {};
}

io::TransportOptions Agent::Impl::options_for(AgentPort port) const {
    const SecuritySettings& security = config_.security;
    io::TransportOptions options;
    options.handshake_timeout = timeout_of(security.limits.rpc_handshake_timeout);
    // A node's templates may hold HubLimits::lookups_max blocking queries open, and its heartbeats
    // must still get through. Another region may forward as many.
    options.incoming_requests_max = 12288;
    options.connections_per_address_max = security.limits.rpc_max_conns_per_client;
    // The serf port also needs TLS, because any peer on it can add a server to the cluster.
    if (security.tls.rpc) {
        options.tls = io::TransportTls{certificate->credentials(), security.tls.rpc_upgrade_mode,
                                       [this, port](const io::Peer& peer, bool dialled) {
                                           return rights.admit(peer, port, dialled);
                                       }};
    }
    if (port == AgentPort::serf && gossip_keyring) options.key = transport_key_of(gossip_keyring);
    return options;
}

bool Agent::Impl::allows(const io::Peer& peer, PeerAction act) {
    const auto allowed = rights.check(peer, act);
    if (!allowed) rejection_log.warn(allowed.error().message);
    return allowed.has_value();
}

Result<GossipKeyReport> Agent::Impl::apply_key_request(const GossipKeyRequest& key_request) {
    if (!gossip_keyring) {
        return fail(Errc::unsupported,
                    "this server has no gossip keyring, because its serf port is not encrypted; "
                    "set server.encrypt on every server and restart them");
    }
    const auto own = self();
    std::vector<KeyringServer> holders{{own->name(), ""}};
    const schema::MemberList list = server->members();
    for (const auto& member : list.members()) {
        const schema::ServerInfo& other = member.server();
        if (!join || other.raft_id() == own->raft_id() || member.status() == "left") continue;
        if (other.serf_address().empty()) {
            return fail(Errc::conflict,
                        "the serf address of " + other.name() + " is not known yet; try again");
        }
        holders.push_back({other.name(), other.serf_address()});
    }
    // Servers before release 0.4.0 may refuse a request from another region.
    for (const membership::RemoteServer& other : remote_servers()) {
        if (!other.has_left && other.card.level_max >= state::regions_level)
            holders.push_back({other.card.name, other.card.join_address});
    }
    return apply_to_all_keyrings(
        *gossip_keyring, key_request, holders,
        [this](const std::string& address, std::string bytes, io::RequestCallback callback) {
            join->ask(address, std::move(bytes), std::move(callback));
        });
}

}  // namespace drover::agent
