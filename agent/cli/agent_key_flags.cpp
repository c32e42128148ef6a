// Implements agent_key_flags.hpp.
#include "agent/cli/agent_key_flags.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Each flag sets the key of the same name: -consul-ca-file sets ca_file in the consul block.
constexpr std::array block_flags{
    FlagSpec{"acl-replication-token", true, "token for replication from the authoritative region"},
    FlagSpec{"consul-address", true, "address of Consul's agent (default 127.0.0.1:8500)"},
    FlagSpec{"consul-token", true, "ACL token for Consul"},
    FlagSpec{"consul-auth", true, "user:password for HTTP basic authentication to Consul"},
    FlagSpec{"consul-ssl", false, "connect to Consul over HTTPS"},
    FlagSpec{"consul-verify-ssl", false, "verify Consul's certificate (default true)"},
    FlagSpec{"consul-ca-file", true, "CA certificate file for verifying Consul"},
    FlagSpec{"consul-cert-file", true, "client certificate file for Consul"},
    FlagSpec{"consul-key-file", true, "private key file for the client certificate"},
    FlagSpec{"consul-auto-advertise", false, "register this agent in Consul (default true)"},
    FlagSpec{"consul-checks-use-advertise", false,
             "check the advertised addresses, not the bound ones"},
    FlagSpec{"consul-client-auto-join", false, "as a client, find servers through Consul"},
    FlagSpec{"consul-client-service-name", true, "name of the clients' service"},
    FlagSpec{"consul-client-http-check-name", true, "name of a client's HTTP check"},
    FlagSpec{"consul-client-failures-before-critical", true,
             "failures until a client's check is critical"},
    FlagSpec{"consul-client-failures-before-warning", true,
             "failures until a client's check warns"},
    FlagSpec{"consul-server-auto-join", false, "as a server, find servers through Consul"},
    FlagSpec{"consul-server-service-name", true, "name of the servers' service"},
    FlagSpec{"consul-server-http-check-name", true, "name of a server's HTTP check"},
    FlagSpec{"consul-server-failures-before-critical", true,
             "failures until a server's check is critical"},
    FlagSpec{"consul-server-failures-before-warning", true,
             "failures until a server's check warns"},
    FlagSpec{"consul-server-rpc-check-name", true, "name of a server's RPC check"},
    FlagSpec{"consul-server-serf-check-name", true, "name of a server's Serf check"},
    FlagSpec{"vault-enabled", false,
             "enable the Vault integration, which gives tasks Vault tokens and secrets"},
    FlagSpec{"vault-address", true, "address of Vault"},
    FlagSpec{"vault-namespace", true, "Vault namespace"},
    FlagSpec{"vault-create-from-role", true, "Vault role for tasks that do not specify a role"},
    FlagSpec{"vault-ca-file", true, "CA certificate file for verifying Vault"},
    FlagSpec{"vault-ca-path", true, "directory of CA certificates for verifying Vault"},
    FlagSpec{"vault-cert-file", true, "client certificate file for Vault"},
    FlagSpec{"vault-key-file", true, "private key file for the client certificate"},
    FlagSpec{"vault-tls-skip-verify", false, "do not verify Vault's certificate"},
    FlagSpec{"vault-tls-server-name", true, "host name to verify in Vault's certificate"}};

constexpr FlagSpec network_speed_flag{"network-speed", true,
                                      "speed of the node's network in Mbit/s (default: detected)"};

constexpr std::array refused_flags{
    FlagSpec{"dev-connect", false,
             "is not supported: use -dev with -consul-address and -network-interface"},
    FlagSpec{"dev-consul", false, "is not supported: use -dev with -consul-address"},
    FlagSpec{"dev-vault", false,
             "is not supported: use -dev with -vault-enabled and -vault-address"}};

constexpr std::array idle_switches{"rejoin", "eventlog", "vault-allow-unauthenticated"};
constexpr std::array idle_options{"alloc-mounts-dir", "eventlog-level", "vault-token"};

JsonValue::Object keys_of_block(const Flags& flags, const std::string& block) {
    JsonValue::Object keys;
    for (const FlagSpec& flag : block_flags) {
        const std::string* const given = flags.value(flag.name);
        if (given == nullptr || !flag.name.starts_with(block)) continue;
        std::string key{flag.name.substr(block.size() + 1)};
        std::ranges::replace(key, '-', '_');
        keys.emplace_back(std::move(key),
                          flag.takes_value ? JsonValue{*given} : JsonValue{flags.on(flag.name)});
    }
    return keys;
}

}  // namespace

std::vector<FlagSpec> key_flags() {
    std::vector<FlagSpec> flags{
        network_speed_flag,
        {"take-over", false, "share data_dir with a stopped Nomad agent, and adopt its tasks"},
        {"host-volumes-dir", true, "directory for dynamic host volumes"},
        {"plugin-dir", true, "directory of driver and device plugins"},
        {"host-volume-plugin-dir", true, "directory of host volume plugins"}};
    flags.insert(flags.end(), block_flags.begin(), block_flags.end());
    flags.insert(flags.end(), refused_flags.begin(), refused_flags.end());
    for (const char* name : idle_switches) flags.push_back({name, false, ""});
    for (const char* name : idle_options) flags.push_back({name, true, ""});
    return flags;
}

Result<void> apply_key_flags(Config& config, const Flags& flags) {
    for (const FlagSpec& flag : refused_flags) {
        if (!flags.on(flag.name)) continue;
        return fail(Errc::unsupported,
                    std::string{"-"}.append(flag.name).append(" ").append(flag.help));
    }
    JsonValue::Object file;
    for (const char* block : {"acl", "consul", "vault"}) {
        if (auto keys = keys_of_block(flags, block); !keys.empty())
            file.emplace_back(block, std::move(keys));
    }
    if (const std::string* const speed = flags.value(network_speed_flag.name))
        file.emplace_back("client", JsonValue::Object{{"network_speed", *speed}});
    if (file.empty()) return {};
    auto merged = merge_text(config, "the flags", schema::print_json(JsonValue{std::move(file)}));
    if (merged) config.files.pop_back();
    return merged;
}

}  // namespace drover::agent::cli
