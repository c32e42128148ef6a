// Parses the `consul` and `vault` blocks, and applies environment variables. See consul_vault.hpp.
#include "agent/config/consul_vault.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/quoted.hpp"
#include "io/address_template/template.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent::external {
namespace {

using IgnoredKeys = std::vector<std::string>;

void read_default_identity(ConfigBlock& parent, const char* key, DefaultIdentity& identity,
                           IgnoredKeys& ignored) {
    auto block = parent.block(key);
    if (!block) return;
    if (block->has("aud")) identity.audience.clear();
    block->read("aud", identity.audience);
    block->read("ttl", identity.ttl);
    block->read("extra_claims", identity.extra_claims);
    block->read("env", identity.is_in_env);
    block->read("file", identity.is_in_file);
    block->accept({"env", "file", "filepath"}, ignored);
    block->finish();
    if (identity.audience.empty() && parent.has(key))
        parent.refuse(key, "aud is missing; name the audience that the auth method expects");
}

void read_endpoint(ConfigBlock& block, Endpoint& endpoint) {
    block.read("address", endpoint.address);
    block.read("ca_file", endpoint.ca_file);
    block.read("cert_file", endpoint.cert_file);
    block.read("key_file", endpoint.key_file);
}

ConsulCluster default_consul(const Config& config) {
    return config.external && config.external->consul.contains("default")
               ? config.external->consul.at("default")
               : ConsulCluster{};
}

void read_agent_service(ConfigBlock& block, const std::string& role, AgentService& service) {
    block.read(role + "_service_name", service.name);
    block.read(role + "_http_check_name", service.http_check_name);
    block.read(role + "_auto_join", service.auto_join);
    block.read_number(role + "_failures_before_critical", service.failures_before_critical, 0,
                      INT32_MAX);
    block.read_number(role + "_failures_before_warning", service.failures_before_warning, 0,
                      INT32_MAX);
}

void read_cluster(ConfigBlock& block, ConsulCluster& cluster, IgnoredKeys& ignored) {
    read_endpoint(block, cluster.endpoint);
    block.read("token", cluster.token);
    block.read("auth", cluster.endpoint.auth);
    block.read("ssl", cluster.ssl);
    bool verifies = true;
    block.read("verify_ssl", verifies);
    if (block.has("verify_ssl")) cluster.verify_ssl = verifies;
    block.read("timeout", cluster.endpoint.timeout);
    if (cluster.endpoint.timeout == Duration{}) block.refuse("timeout", "must be above 0");
    block.read("namespace", cluster.space);
    block.read("service_auth_method", cluster.service_auth_method);
    block.read("task_auth_method", cluster.task_auth_method);
    read_default_identity(block, "service_identity", cluster.service_identity, ignored);
    read_default_identity(block, "task_identity", cluster.task_identity, ignored);
    block.read("auto_advertise", cluster.auto_advertise);
    block.read("checks_use_advertise", cluster.checks_use_advertise);
    read_agent_service(block, "server", cluster.server);
    read_agent_service(block, "client", cluster.client);
    block.read("server_rpc_check_name", cluster.rpc_check_name);
    block.read("server_serf_check_name", cluster.serf_check_name);
    block.read("tags", cluster.tags);
    block.read("grpc_address", cluster.grpc_address);
    block.read("grpc_ca_file", cluster.grpc_ca_file);
    block.read("share_ssl", cluster.shares_ssl);
    block.accept({"allow_unauthenticated"}, ignored);
}

void read_cluster(ConfigBlock& block, VaultCluster& cluster, IgnoredKeys& ignored) {
    read_endpoint(block, cluster.endpoint);
    block.read("enabled", cluster.enabled);
    block.read("ca_path", cluster.endpoint.ca_path);
    block.read("tls_server_name", cluster.endpoint.server_name);
    block.read("tls_skip_verify", cluster.tls_skip_verify);
    block.read("namespace", cluster.space);
    block.read("jwt_auth_backend_path", cluster.auth_path);
    block.read("create_from_role", cluster.role);
    read_default_identity(block, "default_identity", cluster.default_identity, ignored);
    block.accept({"allow_unauthenticated", "task_token_ttl", "token"}, ignored);
}

template <class Cluster>
void read_named(ConfigBlock& root, const char* key, std::map<std::string, Cluster>& all,
                IgnoredKeys& ignored) {
    for (ConfigBlock& block : root.blocks(key)) {
        std::string name = "default";
        block.read("name", name);
        if (name.empty()) name = "default";
        const auto is_plain = [](unsigned char c) {
            return std::isalnum(c) != 0 || c == '-' || c == '_';
        };
        if (!std::ranges::all_of(name, is_plain))
            block.refuse("name", drover::quoted(name) + " must be letters, digits, - and _");
        all[name].name = name;
        read_cluster(block, all[name], ignored);
        block.finish();
    }
}

std::optional<bool> truth_of(const std::string& text) {
    if (text.empty()) return std::nullopt;
    return text == "1" || text.front() == 't' || text.front() == 'T';
}

void fill_from(const ReadVariable& variable,
               std::initializer_list<std::pair<std::string*, const char*>> settings) {
    for (const auto& [setting, name] : settings) {
        if (setting->empty()) *setting = variable(name);
    }
}

Result<void> add_environment(ConsulCluster& cluster, const ReadVariable& variable) {
    constexpr std::size_t token_file_bytes_max = 4096;
    Endpoint& endpoint = cluster.endpoint;
    fill_from(variable, {{&endpoint.address, "CONSUL_HTTP_ADDR"},
                         {&endpoint.auth, "CONSUL_HTTP_AUTH"},
                         {&endpoint.ca_file, "CONSUL_CACERT"},
                         {&endpoint.ca_path, "CONSUL_CAPATH"},
                         {&endpoint.cert_file, "CONSUL_CLIENT_CERT"},
                         {&endpoint.key_file, "CONSUL_CLIENT_KEY"},
                         {&endpoint.server_name, "CONSUL_TLS_SERVER_NAME"},
                         {&cluster.token, "CONSUL_HTTP_TOKEN"},
                         {&cluster.grpc_address, "CONSUL_GRPC_ADDR"},
                         {&cluster.grpc_ca_file, "CONSUL_GRPC_CACERT"},
                         {&cluster.space, "CONSUL_NAMESPACE"}});
    if (!cluster.ssl) cluster.ssl = truth_of(variable("CONSUL_HTTP_SSL"));
    if (!cluster.verify_ssl) cluster.verify_ssl = truth_of(variable("CONSUL_HTTP_SSL_VERIFY"));
    const std::string file = variable("CONSUL_HTTP_TOKEN_FILE");
    if (!cluster.token.empty() || file.empty()) return {};
    auto token = io::read_whole_file(file, token_file_bytes_max);
    if (!token)
        return fail(Errc::invalid_argument, "CONSUL_HTTP_TOKEN_FILE: " + token.error().message);
    std::erase_if(*token, [](unsigned char c) { return std::isspace(c) != 0; });
    cluster.token = std::move(*token);
    return {};
}

void add_environment(VaultCluster& cluster, const ReadVariable& variable) {
    Endpoint& endpoint = cluster.endpoint;
    fill_from(variable, {{&endpoint.address, "VAULT_ADDR"},
                         {&endpoint.ca_file, "VAULT_CACERT"},
                         {&endpoint.ca_path, "VAULT_CAPATH"},
                         {&endpoint.cert_file, "VAULT_CLIENT_CERT"},
                         {&endpoint.key_file, "VAULT_CLIENT_KEY"},
                         {&endpoint.server_name, "VAULT_TLS_SERVER_NAME"},
                         {&cluster.space, "VAULT_NAMESPACE"}});
    if (!cluster.tls_skip_verify) cluster.tls_skip_verify = truth_of(variable("VAULT_SKIP_VERIFY"));
}

// Expands a template such as "{{ GetPrivateIP }}:8500", which must yield exactly one host.
Result<std::string> expanded_address(const std::string& address) {
    const auto text = io::read_interfaces().and_then(
        [&](const io::Interfaces& interfaces) { return io::expand_template(address, interfaces); });
    if (!text) return text;
    std::istringstream words{*text};
    std::string word, more;
    if (words >> word >> more) {
        return fail(Errc::invalid_argument, "it gives several addresses, " + drover::quoted(*text) +
                                                "; choose one with `limit 1`");
    }
    const std::size_t scheme = word.find("://");
    const std::size_t host = scheme == std::string::npos ? 0 : scheme + 3;
    if (host == word.size() || word.rfind(':') == host || word.contains("[]"))
        return fail(Errc::invalid_argument, "no address of this machine matches");
    return word;
}

Result<void> complete_endpoint(Endpoint& endpoint, const std::string& label,
                               const char* default_address, bool uses_tls) {
    std::string& address = endpoint.address;
    if (address.empty()) address = default_address;
    if (io::is_template(address)) {
        const auto expanded = expanded_address(address);
        if (!expanded) {
            return fail(Errc::invalid_argument, label + ": address " + drover::quoted(address) +
                                                    ": " + expanded.error().message);
        }
        address = *expanded;
    }
    if (!address.contains("://")) address.insert(0, uses_tls ? "https://" : "http://");
    while (address.ends_with('/')) address.pop_back();
    const bool is_socket = address.starts_with("unix://");
    // Credentials are rejected because the address appears in log lines and in the environment of
    // tasks.
    if (!is_socket && address.contains('@'))
        return fail(Errc::invalid_argument, label + ": address must not hold a user or a password");
    const bool is_known =
        is_socket || address.starts_with("http://") || address.starts_with("https://");
    if (!is_known || address.find_first_of(" {?#") != std::string::npos) {
        return fail(Errc::invalid_argument,
                    label + ": address " + drover::quoted(address) +
                        " must be HOST:PORT, or begin with http://, https:// or unix://");
    }
    if (endpoint.cert_file.empty() != endpoint.key_file.empty())
        return fail(Errc::invalid_argument,
                    label + ": set both cert_file and key_file, or neither");
    return {};
}

}  // namespace

void read_clusters(ConfigBlock& root, Config& config, std::vector<std::string>& ignored) {
    auto all =
        std::make_shared<ExternalClusters>(config.external ? *config.external : ExternalClusters{});
    read_named(root, "consul", all->consul, ignored);
    read_named(root, "vault", all->vault, ignored);
    auto client = root.block("client");
    auto templates = client ? client->block("template") : std::nullopt;
    if (templates) templates->read("max_stale", all->max_stale);
    if (!all->consul.empty() || !all->vault.empty() || (templates && templates->has("max_stale")))
        config.external = std::move(all);
}

std::string own_variable(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

Result<ExternalClusters> usable_clusters(const Config& config, const ReadVariable& variable) {
    ExternalClusters all = config.external ? *config.external : ExternalClusters{};
    const bool is_implied = config.takes_over || (config.client.enabled && config.needs_consul());
    if (is_implied || !variable("CONSUL_HTTP_ADDR").empty()) all.consul.try_emplace("default");
    std::erase_if(all.vault, [](const auto& one) { return !one.second.enabled; });
    for (auto& [name, cluster] : all.consul) {
        Result<void> done = name == "default" ? add_environment(cluster, variable) : Result<void>{};
        cluster.endpoint.verifies = cluster.verify_ssl.value_or(true);
        if (done) {
            done = complete_endpoint(cluster.endpoint, "consul " + drover::quoted(name),
                                     "127.0.0.1:8500", cluster.ssl.value_or(false));
        }
        if (done && io::is_template(cluster.grpc_address)) {
            const auto expanded = expanded_address(cluster.grpc_address);
            if (!expanded)
                return fail(Errc::invalid_argument,
                            "consul.grpc_address: " + expanded.error().message);
            cluster.grpc_address = *expanded;
        }
        if (!done) return tl::unexpected{done.error()};
    }
    for (auto& [name, cluster] : all.vault) {
        if (name == "default") add_environment(cluster, variable);
        cluster.endpoint.verifies = !cluster.tls_skip_verify.value_or(false);
        const auto done = complete_endpoint(cluster.endpoint, "vault " + drover::quoted(name),
                                            "vault.service.consul:8200", true);
        if (!done) return tl::unexpected{done.error()};
    }
    return all;
}

Result<ConsulCluster> own_consul(Config config) {
    auto all = std::make_shared<ExternalClusters>();
    all->consul["default"] = default_consul(config);
    config.external = all;
    return usable_clusters(config).map(
        [](const ExternalClusters& usable) { return usable.consul.at("default"); });
}

bool joins_through_consul(const Config& config) {
    const ConsulCluster consul = default_consul(config);
    return (config.server.enabled ? consul.server : consul.client)
        .auto_join.value_or(config.needs_consul());
}

consul_vault::Settings settings_of(const ExternalClusters& clusters) {
    consul_vault::Settings settings;
    for (const auto& [name, one] : clusters.consul) {
        const bool has_ca =
            !(one.grpc_ca_file + one.endpoint.ca_file + one.endpoint.ca_path).empty();
        settings.consul[name] = {one.token,
                                 one.space,
                                 one.service_auth_method,
                                 one.task_auth_method,
                                 one.endpoint.address.starts_with("https:"),
                                 has_ca || !one.grpc_address.empty()};
    }
    for (const auto& [name, one] : clusters.vault)
        settings.vault[name] = {one.space, one.role, one.auth_path};
    return settings;
}

}  // namespace drover::agent::external
