#include "agent/config/security.hpp"

#include "agent/config/tls.hpp"
#include "agent/server/membership/gossip_keyring.hpp"

namespace drover::agent {

Result<void> check_protection(const Protection& promised) {
    if (promised.acl.requires_introduction && !promised.acl.enabled) {
        return fail(Errc::invalid_argument,
                    "server.client_introduction.enforcement = \"strict\": without access control "
                    "anybody can make an introduction token; set acl.enabled = true");
    }
    if (!promised.gossip_key.empty()) {
        if (const auto key = parse_gossip_key(promised.gossip_key); !key)
            return fail(Errc::invalid_argument, "server.encrypt: " + key.error().message);
    }
    return check_tls(promised.tls);
}

std::string warn_of_open_door(const std::vector<std::string>& listening) {
    const std::string open = first_reachable(listening);
    if (open.empty()) return {};
    return "access control is off: anyone who can reach " + open +
           " may run any command on this cluster's nodes. Set acl.enabled = true and turn TLS on, "
           "let only machines that you trust reach it, or set bind_addr";
}

}  // namespace drover::agent
