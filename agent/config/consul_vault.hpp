// The `consul` and `vault` blocks of an agent's configuration.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/config/config.hpp"

namespace drover::agent {

class ConfigBlock;

namespace external {

enum class Product : std::uint8_t { consul, vault };

// Where a server listens, and how it is spoken to.
struct Endpoint {
    Product product{};
    std::string address{};  // once resolved: http://, https:// or unix://, without a last slash
    std::string auth{};     // user:password
    std::string ca_file{}, ca_path{}, cert_file{}, key_file{}, server_name{};
    bool verifies{true};
    Duration timeout{std::chrono::seconds{5}};
};

// What servers sign for a workload whose job has no `identity` block for the purpose.
struct DefaultIdentity {
    std::vector<std::string> audience{};  // empty: there is none
    Duration ttl{};
    std::map<std::string, std::string> extra_claims{};
};

struct ConsulCluster {
    std::string name{"default"};
    Endpoint endpoint{Product::consul};
    std::optional<bool> ssl, verify_ssl;
    std::string token, space;
    std::string service_auth_method{"nomad-workloads"}, task_auth_method{"nomad-workloads"};
    DefaultIdentity service_identity, task_identity;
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
    // client.template.max_stale: how long a Consul server may have been without its leader when it
    // answers a template's query. 0: only the leader answers.
    Duration max_stale{std::chrono::hours{87'600}};
};

namespace external {

// Merges the blocks of one file into config.external. Throws a ConfigError.
void read_clusters(ConfigBlock& root, Config& config, std::vector<std::string>& idle);

// Empty for a variable that is not set.
using ReadVariable = std::function<std::string(const char* name)>;
[[nodiscard]] std::string own_variable(const char* name);

// The clusters that a node talks to. For those named "default", the environment fills in what the
// files leave out.
[[nodiscard]] Result<ExternalClusters> usable_clusters(const Config& config,
                                                       const ReadVariable& variable = own_variable);

}  // namespace external
}  // namespace drover::agent
