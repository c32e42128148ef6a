// The identities for Consul and Vault that a server's configuration defines.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::identity {

// The identity that servers sign for a workload whose job has no matching `identity` block.
struct DefaultIdentity {
    std::vector<std::string> audience{};  // empty means no default identity
    Duration ttl{};
    std::map<std::string, std::string> extra_claims{};
    // Drover hands no default identity to a task, but a job that Nomad has stored shows these.
    bool is_in_env{}, is_in_file{};
};

// Each map is by the name of the cluster.
struct Defaults {
    std::map<std::string, DefaultIdentity> vault, consul_task, consul_service;
};

}  // namespace drover::identity
