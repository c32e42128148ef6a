// Describes a task to its driver.
#pragma once

#include "agent/client/prestart.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// The caller adds the network and the node.
[[nodiscard]] drivers::TaskSpec make_spec(const client::StartTask& effect,
                                          const PreparedTask& prepared, const Config& whole);

}  // namespace drover::agent
