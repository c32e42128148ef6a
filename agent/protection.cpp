#include "agent/protection.hpp"

#include <algorithm>

#include "agent/addressing.hpp"

namespace drover::agent {

Result<void> check_protection(const Protection& promised) {
    const auto refuse = [](const std::string& key, const std::string& missing) {
        return fail(Errc::unsupported,
                    key + ": this release has no " + missing +
                        ", so the setting would protect nothing. Remove it, and let only "
                        "machines that you trust reach the agent's ports");
    };
    if (promised.acl.requires_introduction && !promised.acl.enabled) {
        return fail(Errc::invalid_argument,
                    "server.client_introduction.enforcement = \"strict\": without access control "
                    "anybody can make an introduction token; set acl.enabled = true");
    }
    if (promised.tls.http) return refuse("tls.http = true", "TLS");
    if (promised.tls.rpc) return refuse("tls.rpc = true", "TLS");
    if (!promised.gossip_key.empty()) return refuse("server.encrypt", "encryption");
    return {};
}

std::string warn_of_open_door(const std::vector<std::string>& listening) {
    const auto open = std::ranges::find_if(listening, [](const std::string& where) {
        return !where.starts_with("unix://") && !is_loopback(where);
    });
    if (open == listening.end()) return {};
    return "there is no access control yet: anyone who can reach " + *open +
           " may run any command on this cluster's nodes. Let only machines that you trust reach "
           "it, or set bind_addr";
}

}  // namespace drover::agent
