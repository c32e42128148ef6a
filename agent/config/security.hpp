// The security settings: ACLs, TLS, keys, limits and the audit log. An agent that cannot enforce
// one of them refuses to start, so that it never looks secure while it is not.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "agent/config/blocks/key_protection.hpp"
#include "engine/acl/config.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent {

class ConfigBlock;

struct TlsBlock {
    bool http{}, rpc{};
    std::string ca_file, cert_file, key_file;
    bool verify_https_client{};
    bool verify_server_hostname{};
    bool rpc_upgrade_mode{};
    std::string cipher_suites;  // comma-separated
    std::string min_version{"tls12"};
    bool prefer_server_cipher_suites{};
};

// In all of these limits, 0 means no limit.
struct LimitsBlock {
    Duration https_handshake_timeout{std::chrono::seconds{5}};
    Duration rpc_handshake_timeout{std::chrono::seconds{5}};
    std::uint32_t http_max_conns_per_client{100};
    std::uint32_t rpc_max_conns_per_client{100};
};

struct KeyringBlock {
    Duration gc_interval{std::chrono::minutes{10}};
    Duration gc_threshold{std::chrono::hours{1}};
    Duration rotation_threshold{std::chrono::hours{720}};
    KeyProtection protection;
};

struct IdentityBlock {
    std::string oidc_issuer;
    std::string introduction_enforcement{"warn"};  // none, warn or strict
    Duration introduction_ttl{std::chrono::minutes{5}};
    Duration introduction_ttl_max{std::chrono::minutes{30}};
    std::string introduction_token;  // the token that this agent's node registers with
};

struct AuditBlock {
    // A request that matches all three lists is not logged. "*" in an entry matches any text.
    struct Filter {
        std::vector<std::string> endpoints, stages, operations;
    };
    bool enabled{};
    std::string path;                            // empty means audit/audit.log in data_dir
    std::string delivery_guarantee{"enforced"};  // or best-effort
    std::string mode{"0600"};
    Duration rotate_duration{std::chrono::hours{24}};
    std::uint64_t rotate_bytes{};      // 0 means no rotation by size
    std::uint32_t rotate_max_files{};  // 0 keeps all rotated files
    std::vector<Filter> filters;
};

struct SecuritySettings {
    acl::Config acl;
    std::string replication_token;
    TlsBlock tls;
    LimitsBlock limits;
    KeyringBlock keyring;
    IdentityBlock identity;
    AuditBlock audit;
    std::string gossip_key;  // server.encrypt
};

// These functions read the blocks acl, tls, limits, keyring and audit, and the security keys of the
// server and client blocks.
void read_security(ConfigBlock& root, SecuritySettings& security,
                   std::vector<std::string>& ignored);
void read_server_security(ConfigBlock& server, SecuritySettings& security);
void read_client_security(ConfigBlock& client, SecuritySettings& security);

// Decodes a base64 gossip key of 16, 24 or 32 bytes. Errors never include the key.
[[nodiscard]] Result<std::string> parse_gossip_key(std::string_view text);
[[nodiscard]] Result<void> check_security(const SecuritySettings& settings);
// Returns the startup warning for an agent without ACLs, or "" if no other machine can reach it.
[[nodiscard]] std::string acl_disabled_warning(const std::vector<std::string>& listening);

}  // namespace drover::agent
