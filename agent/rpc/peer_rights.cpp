#include "agent/rpc/peer_rights.hpp"

#include <algorithm>
#include <cctype>

namespace drover::agent {
namespace {

struct PeerRule {
    bool is_open_to_nodes;
    const char* doing;
};

PeerRule rule_for(PeerAction act) {
    switch (act) {
        case PeerAction::connect:
            return {true, "connect to the RPC port"};
        case PeerAction::send_request:
            return {true, "send requests"};
        case PeerAction::open_stream:
            return {true, "open streams"};
        case PeerAction::answer_dial:
            return {false, "answer as a server"};
        case PeerAction::connect_as_server:
            return {false, "connect as a server"};
        case PeerAction::send_peer_message:
            return {false, "send Raft messages"};
        case PeerAction::name_servers:
            return {false, "send server addresses"};
        case PeerAction::join:
            break;
    }
    return {false, "use the serf port"};
}

// Wildcard names never match, because *.global.nomad would be both a server and a client.
bool certificate_names(const io::Certificate& certificate, const std::string& expected) {
    const auto is_wanted = [&](const std::string& name) {
        return std::ranges::equal(name, expected, [](unsigned char left, unsigned char right) {
            return std::tolower(left) == std::tolower(right);
        });
    };
    return is_wanted(certificate.name) || std::ranges::any_of(certificate.dns_names, is_wanted);
}

bool is_server_of_a_region(const io::Certificate& certificate) {
    const auto names_server = [](const std::string& name) {
        return name.starts_with("server.") && name.ends_with(".nomad") &&
               name.size() > std::string_view{"server..nomad"}.size() && !name.contains('*');
    };
    return names_server(certificate.name) ||
           std::ranges::any_of(certificate.dns_names, names_server);
}

}  // namespace

PeerRights::PeerRights(const std::string& region, bool checks_names)
    : server_name_{"server." + region + ".nomad"},
      node_name_{"client." + region + ".nomad"},
      checks_names_{checks_names} {}

Result<void> PeerRights::check(const io::Peer& peer, PeerAction act) const {
    if (!checks_names_ || !peer.certificate) return {};
    const io::Certificate& shown = *peer.certificate;
    const PeerRule rule = rule_for(act);
    if (certificate_names(shown, server_name_)) return {};
    if (rule.is_open_to_nodes && certificate_names(shown, node_name_)) return {};
    return fail(Errc::permission_denied, "the certificate of \"" + shown.name + "\" may not " +
                                             rule.doing + ": that needs the name " +
                                             (rule.is_open_to_nodes ? node_name_ + " or " : "") +
                                             server_name_);
}

Result<void> PeerRights::admit(const io::Peer& peer, AgentPort port, bool dialled) const {
    // A server of another region may complete the handshake. Everything else on the serf port
    // requires PeerAction::join.
    if (port == AgentPort::serf && peer.certificate && is_server_of_a_region(*peer.certificate))
        return {};
    if (dialled) return check(peer, PeerAction::answer_dial);  // only servers listen
    if (port == AgentPort::serf) return check(peer, PeerAction::join);
    // A peer that advertises an address is treated as a server (agent/server/peers.cpp).
    const bool poses = !peer.address.empty() || peer.lane == io::Lane::raft;
    return check(peer, poses ? PeerAction::connect_as_server : PeerAction::connect);
}

}  // namespace drover::agent
