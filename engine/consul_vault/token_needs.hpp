// Decides which tokens a task needs before it starts.
#pragma once

#include <optional>
#include <string>

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/json.hpp"
#include "engine/consul_vault/settings.hpp"
#include "engine/schema/task.pb.h"

namespace drover::consul_vault {

struct ConsulUse {
    std::string cluster, space;
    bool is_declared{};  // the task has an `identity` block for this cluster
    Json service{};      // if set, the login is with the identity of this workload, for the mesh
    bool is_optional{};  // only a template from a file may need it, and its text is not known yet
};

// The task is a proxy, or speaks Connect itself.
struct MeshUse {
    std::string role;  // see schema::mesh_role()
    std::string service;
    bool is_on_host{};
    std::string admin_address{}, ready_address{};  // of Envoy
    std::string grpc_address{};                    // of Consul, if the task sets one
};

struct TokenNeeds {
    std::optional<ConsulUse> consul{};
    std::optional<schema::Vault> vault{};
    std::optional<MeshUse> mesh{};

    [[nodiscard]] bool is_empty() const { return !consul && !vault && !mesh; }
};

[[nodiscard]] TokenNeeds token_needs_of(const client::StartTask& start, const Settings& settings);
// Returns the error for a task that needs a cluster which this node does not have.
[[nodiscard]] std::optional<std::string> missing_cluster(const TokenNeeds& needs,
                                                         const Settings& settings);
// Returns the task's `vault` block, with its cluster filled in, or an empty one if it has none.
[[nodiscard]] schema::Vault vault_block_of(const schema::Task& task);

}  // namespace drover::consul_vault
