// Gives one task of the mesh its way to Consul: the bootstrap file of a proxy, or the variables of
// a native task.
#pragma once

#include <map>
#include <string>

#include "agent/config/consul_vault.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/consul_vault/boundary.hpp"

namespace drover::agent::external {

class MeshAccess {
public:
    using Variables = std::map<std::string, std::string>;

    MeshAccess(const ConsulCluster& cluster, const consul_vault::Attributes& attributes,
               const std::string& alloc_dir, const consul_vault::TaskName& task);

    // Runs `consul connect envoy`, and blocks.
    [[nodiscard]] Result<void> bootstrap(const consul_vault::BootstrapProxy& order) const;
    // Writes the task's token and TLS files, and returns its variables.
    [[nodiscard]] Result<Variables> hand_over(const consul_vault::MeshUse& use,
                                              const std::string& token) const;

    struct Socket {
        std::string directory, name, target;
    };
    [[nodiscard]] Socket socket(bool is_native) const;

private:
    [[nodiscard]] std::vector<std::string> command(const consul_vault::BootstrapProxy& order) const;
    [[nodiscard]] Variables tls_variables() const;
    [[nodiscard]] Result<void> write_secret(const std::string& name, const std::string& text) const;

    const ConsulCluster& cluster_;
    std::string grpc_address_;
    drivers::AllocDir directory_;
    std::string task_;
};

}  // namespace drover::agent::external
