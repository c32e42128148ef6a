// The table of all routes, which routes_test.cpp holds, for other tests that walk it.
#pragma once

#include <string>
#include <vector>

#include "tests/e2e/security/acl/closed_cluster.hpp"

namespace drover::agent::cluster {

// With their queries. The job "web" must run, and `cluster` must name its allocation.
[[nodiscard]] std::vector<std::string> targets_of_get_routes(ClosedCluster& cluster);

}  // namespace drover::agent::cluster
