// What the engine knows about the Consul and Vault clusters that a node is configured with.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace drover::consul_vault {

enum class Product : std::uint8_t { consul, vault };

struct Cluster {
    Product product{};
    std::string name;
};

struct ConsulSettings {
    std::string token{};  // the agent's own token
    std::string space{};  // the default namespace
    std::string service_auth_method{}, task_auth_method{};
    bool uses_tls{};
    bool can_use_grpc_tls{};  // the agent has a CA, or an address, for that port
};

struct VaultSettings {
    std::string space{}, role{};  // the defaults for tasks
    std::string auth_path{};
};

struct Settings {
    std::map<std::string, ConsulSettings> consul{};  // by cluster name
    std::map<std::string, VaultSettings> vault{};

    [[nodiscard]] bool has(const Cluster& cluster) const {
        return cluster.product == Product::vault ? vault.contains(cluster.name)
                                                 : consul.contains(cluster.name);
    }
};

}  // namespace drover::consul_vault
