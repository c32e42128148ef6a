// The settings that keep others out: access control, TLS, keys, limits and the audit log. An agent
// that cannot keep such a promise does not start, since an open door that looks shut is the worst.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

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
    std::string cipher_suites;  // with commas between them
    std::string min_version{"tls12"};
    bool prefer_server_cipher_suites{};
};

// 0 stands for no limit.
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
    // It holds the key that wraps root keys. Empty: each root key is stored with its own.
    std::string key_file;
};

struct IdentityBlock {
    std::string oidc_issuer;
    std::string introduction_enforcement{"warn"};  // none, warn, strict
    Duration introduction_ttl{std::chrono::minutes{5}};
    Duration introduction_ttl_max{std::chrono::minutes{30}};
    std::string introduction_token;  // of this agent's node
};

struct AuditBlock {
    // Requests that match all three lists are not logged; "*" in an entry stands for anything.
    struct Filter {
        std::vector<std::string> endpoints, stages, operations;
    };
    bool enabled{};
    std::string path;                            // empty: audit/audit.log below data_dir
    std::string delivery_guarantee{"enforced"};  // or best-effort
    std::string mode{"0600"};
    Duration rotate_duration{std::chrono::hours{24}};
    std::uint64_t rotate_bytes{};      // 0: at no size
    std::uint32_t rotate_max_files{};  // 0: all are kept
    std::vector<Filter> filters;
};

struct Protection {
    acl::Config acl;
    TlsBlock tls;
    LimitsBlock limits;
    KeyringBlock keyring;
    IdentityBlock identity;
    AuditBlock audit;
    std::string gossip_key;  // server.encrypt
};

// The blocks acl, tls, limits, keyring and audit, and their keys in the server and client blocks.
void read_protection(ConfigBlock& root, Protection& protection, std::vector<std::string>& idle);
void read_server_protection(ConfigBlock& server, Protection& protection);
void read_client_protection(ConfigBlock& client, Protection& protection);

// The 16, 24 or 32 bytes that a base64 text stands for. An error never shows the text.
[[nodiscard]] Result<std::string> parse_gossip_key(std::string_view text);
[[nodiscard]] Result<void> check_protection(const Protection& promised);
// What to say once at the start of an agent that others can reach; empty where they cannot.
[[nodiscard]] std::string warn_of_open_door(const std::vector<std::string>& listening);

}  // namespace drover::agent
