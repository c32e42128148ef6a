// Lists all routes, so that a test which visits every route can check that it missed none.
#pragma once

#include <string>
#include <vector>

namespace drover::agent {

// Returns the path prefixes by which Api selects a route, such as "/v1/jobs" and
// "/v1/operator/keyring".
[[nodiscard]] std::vector<std::string> route_names();

}  // namespace drover::agent
