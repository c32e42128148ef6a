// The names of all routes, so that a test can tell when its walk over them misses one.
#pragma once

#include <string>
#include <vector>

namespace drover::agent {

// The beginnings of paths by which Api chooses a route: "/v1/jobs", "/v1/operator/keyring".
[[nodiscard]] std::vector<std::string> route_names();

}  // namespace drover::agent
