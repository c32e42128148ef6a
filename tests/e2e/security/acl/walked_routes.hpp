// Gives other tests access to the route table in routes_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "tests/e2e/security/acl/acl_cluster.hpp"

namespace drover::agent::cluster {

// Returns the path and query of every GET route. The job "web" must be running, and
// `cluster.allocation` must be its allocation.
[[nodiscard]] std::vector<std::string> targets_of_get_routes(AclCluster& cluster);

}  // namespace drover::agent::cluster
