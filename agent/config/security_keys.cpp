// Parses the configuration keys of SecuritySettings. See security.hpp.
#include <algorithm>
#include <initializer_list>

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/security.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {
namespace {

constexpr std::int64_t count_max = 1'000'000'000;

void read_word(ConfigBlock& block, std::string_view key, std::string& target,
               std::initializer_list<std::string_view> words) {
    block.read(key, target);
    if (std::ranges::find(words, target) != words.end()) return;
    block.refuse(key, "is \"" + target + "\"; write one of: " + joined(words, ", "));
}

void read_time(ConfigBlock& block, std::string_view key, Duration& target) {
    block.read(key, target);
    if (target < Duration::zero()) block.refuse(key, "must not be negative");
}

void read_acl(ConfigBlock& block, SecuritySettings& security, std::vector<std::string>& ignored) {
    acl::Config& acl = security.acl;
    block.read("replication_token", security.replication_token);
    block.read("enabled", acl.enabled);
    read_time(block, "token_min_expiration_ttl", acl.token_lifetime.shortest);
    read_time(block, "token_max_expiration_ttl", acl.token_lifetime.longest);
    // These keys have no effect: agents cache no tokens or policies.
    block.accept({"token_ttl", "policy_ttl", "role_ttl"}, ignored);
    block.finish();
}

void read_tls(ConfigBlock& block, TlsBlock& tls) {
    block.read("http", tls.http);
    block.read("rpc", tls.rpc);
    block.read("ca_file", tls.ca_file);
    block.read("cert_file", tls.cert_file);
    block.read("key_file", tls.key_file);
    block.read("verify_https_client", tls.verify_https_client);
    block.read("verify_server_hostname", tls.verify_server_hostname);
    block.read("rpc_upgrade_mode", tls.rpc_upgrade_mode);
    block.read("tls_cipher_suites", tls.cipher_suites);
    block.read("tls_min_version", tls.min_version);
    block.read("tls_prefer_server_cipher_suites", tls.prefer_server_cipher_suites);
    block.finish();
}

void read_limits(ConfigBlock& block, LimitsBlock& limits) {
    read_time(block, "https_handshake_timeout", limits.https_handshake_timeout);
    read_time(block, "rpc_handshake_timeout", limits.rpc_handshake_timeout);
    block.read_number("http_max_conns_per_client", limits.http_max_conns_per_client, 0, count_max);
    block.read_number("rpc_max_conns_per_client", limits.rpc_max_conns_per_client, 0, count_max);
    block.finish();
}

void read_sink(ConfigBlock& block, AuditBlock& audit) {
    std::string type = "file";
    std::string format = "json";
    read_word(block, "type", type, {"file"});
    read_word(block, "format", format, {"json"});
    read_word(block, "delivery_guarantee", audit.delivery_guarantee, {"enforced", "best-effort"});
    block.read("path", audit.path);
    block.read("mode", audit.mode);
    read_time(block, "rotate_duration", audit.rotate_duration);
    block.read_number("rotate_bytes", audit.rotate_bytes, 0, INT64_MAX);
    block.read_number("rotate_max_files", audit.rotate_max_files, 0, count_max);
    block.finish();
}

void read_audit(ConfigBlock& block, AuditBlock& audit) {
    block.read("enabled", audit.enabled);
    auto sinks = block.labelled("sink");
    if (sinks.size() > 1) block.refuse("sink", "appears more than once; keep one");
    for (auto& [name, sink] : sinks) read_sink(sink, audit);
    for (auto& [name, one] : block.labelled("filter")) {
        std::string type = "HTTPEvent";
        read_word(one, "type", type, {"HTTPEvent"});
        AuditBlock::Filter& filter = audit.filters.emplace_back();
        one.read("endpoints", filter.endpoints);
        one.read("stages", filter.stages);
        one.read("operations", filter.operations);
        one.finish();
    }
    block.finish();
}

}  // namespace

void read_security(ConfigBlock& root, SecuritySettings& security,
                   std::vector<std::string>& ignored) {
    if (auto block = root.block("acl")) read_acl(*block, security, ignored);
    if (auto block = root.block("tls")) read_tls(*block, security.tls);
    if (auto block = root.block("limits")) read_limits(*block, security.limits);
    if (auto block = root.block("audit")) read_audit(*block, security.audit);
    read_keyrings(root, security.keyring.protection, ignored);
}

void read_server_security(ConfigBlock& server, SecuritySettings& security) {
    server.read("encrypt", security.gossip_key);
    read_time(server, "acl_token_gc_threshold", security.acl.expired_token_age);
    read_time(server, "root_key_gc_interval", security.keyring.gc_interval);
    read_time(server, "root_key_gc_threshold", security.keyring.gc_threshold);
    read_time(server, "root_key_rotation_threshold", security.keyring.rotation_threshold);
    IdentityBlock& identity = security.identity;
    server.read("oidc_issuer", identity.oidc_issuer);
    if (auto block = server.block("client_introduction")) {
        read_word(*block, "enforcement", identity.introduction_enforcement,
                  {"none", "warn", "strict"});
        read_time(*block, "default_identity_ttl", identity.introduction_ttl);
        read_time(*block, "max_identity_ttl", identity.introduction_ttl_max);
        block->finish();
    }
    security.acl.requires_introduction = identity.introduction_enforcement == "strict";
}

void read_client_security(ConfigBlock& client, SecuritySettings& security) {
    client.read("intro_token", security.identity.introduction_token);
}

}  // namespace drover::agent
