#include "agent/protection.hpp"

#include <algorithm>

#include "agent/addressing.hpp"
#include "agent/config_block.hpp"

namespace drover::agent {

void read_acl(ConfigBlock& block, Protection& protection, std::vector<std::string>& idle) {
    block.read("enabled", protection.acl);
    block.accept({"token_ttl", "policy_ttl", "role_ttl", "replication_token",
                  "token_min_expiration_ttl", "token_max_expiration_ttl"},
                 idle);
    block.finish();
}

void read_tls(ConfigBlock& block, Protection& protection, std::vector<std::string>& idle) {
    block.read("http", protection.tls_http);
    block.read("rpc", protection.tls_rpc);
    block.accept({"ca_file", "cert_file", "key_file", "verify_https_client",
                  "verify_server_hostname", "rpc_upgrade_mode", "tls_cipher_suites",
                  "tls_min_version", "tls_prefer_server_cipher_suites"},
                 idle);
    block.finish();
}

Result<void> check_protection(const Protection& promised) {
    const auto refuse = [](const std::string& key, const std::string& missing) {
        return fail(Errc::unsupported,
                    key + ": this release has no " + missing +
                        ", so the setting would protect nothing. Remove it, and let only "
                        "machines that you trust reach the agent's ports");
    };
    if (promised.acl) return refuse("acl.enabled = true", "access control");
    if (promised.tls_http) return refuse("tls.http = true", "TLS");
    if (promised.tls_rpc) return refuse("tls.rpc = true", "TLS");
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
