// The `consul` and `vault` blocks of an agent's configuration.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/consul_vault/settings.hpp"
#include "engine/identity/defaults.hpp"

namespace drover::agent {

class ConfigBlock;

namespace external {

using consul_vault::Product;
using identity::DefaultIdentity;

// The address and connection settings of a Consul or Vault server.
struct Endpoint {
    Product product{};
    std::string address{};  // after resolution: http://, https:// or unix://, no trailing slash
    std::string auth{};     // user:password
    std::string ca_file{}, ca_path{}, cert_file{}, key_file{}, server_name{};
    bool verifies{true};
    Duration timeout{std::chrono::seconds{5}};
};

// How servers or nodes register themselves in Consul, and whether they look for servers there.
struct AgentService {
    std::string name, http_check_name;
    std::optional<bool> auto_join{};  // none: only if no address is configured
    int failures_before_critical{}, failures_before_warning{};
};

struct ConsulCluster {
    std::string name{"default"};
    Endpoint endpoint{Product::consul};
    std::optional<bool> ssl, verify_ssl;
    std::string token, space;
    std::string service_auth_method{"nomad-workloads"}, task_auth_method{"nomad-workloads"};
    DefaultIdentity service_identity, task_identity;
    std::optional<bool> auto_advertise;  // none: unless in dev mode
    bool checks_use_advertise{};
    AgentService server{"nomad", "Nomad Server HTTP Check"},
        client{"nomad-client", "Nomad Client HTTP Check"};
    std::string rpc_check_name{"Nomad Server RPC Check"},
        serf_check_name{"Nomad Server Serf Check"};
    std::vector<std::string> tags;
    std::string grpc_address, grpc_ca_file;
    bool shares_ssl{true};  // with the tasks that speak Connect themselves
};

struct VaultCluster {
    std::string name{"default"};
    Endpoint endpoint{.product = Product::vault, .timeout = std::chrono::seconds{30}};
    bool enabled{};
    std::optional<bool> tls_skip_verify;
    std::string space, role;
    std::string auth_path{"jwt-nomad"};
    DefaultIdentity default_identity;
};

}  // namespace external

struct ExternalClusters {
    std::map<std::string, external::ConsulCluster> consul;
    std::map<std::string, external::VaultCluster> vault;
    // client.template.max_stale: the longest time that a Consul server may be without a leader and
    // still answer a template's query. 0 means that only the leader answers.
    Duration max_stale{std::chrono::hours{87'600}};
};

namespace external {

// Merges the blocks of one file into config.external. Throws a ConfigError.
void read_clusters(ConfigBlock& root, Config& config, std::vector<std::string>& ignored);

// Reads an environment variable, and returns "" if it is not set.
using ReadVariable = std::function<std::string(const char* name)>;
[[nodiscard]] std::string own_variable(const char* name);

// Returns the clusters that a node connects to. For the clusters named "default", environment
// variables supply the settings that the files omit.
[[nodiscard]] Result<ExternalClusters> usable_clusters(const Config& config,
                                                       const ReadVariable& variable = own_variable);
// Returns the cluster "default", in which agents find each other, even if no block names it.
[[nodiscard]] Result<ConsulCluster> own_consul(Config config);
[[nodiscard]] bool joins_through_consul(const Config& config);
[[nodiscard]] consul_vault::Settings settings_of(const ExternalClusters& clusters);

}  // namespace external
}  // namespace drover::agent
