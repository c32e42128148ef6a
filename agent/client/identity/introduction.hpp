// Adds a client's introduction token to its registration.
#pragma once

#include "agent/config/config.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

// Adds the introduction token, if there is one, to a node registration. Other requests are returned
// unchanged. The token file is read on every call, so a rejected node picks up a new token without
// a restart.
[[nodiscard]] client::RequestPtr with_introduction(client::RequestPtr request,
                                                   const Config& config);

}  // namespace drover::agent
