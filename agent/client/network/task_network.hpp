// Converts an allocation's network between the types of the engine, of Networks, and of the
// drivers.
#pragma once

#include "agent/client/network/networks.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

[[nodiscard]] network::NetworkSpec network_spec(const client::PrepareGround& effect);
[[nodiscard]] client::GroundPrepared prepared_ground(const Uuid& allocation,
                                                     const network::NetworkStatus& status);
[[nodiscard]] drivers::TaskNetwork task_network(const client::StartTask& effect,
                                                const network::Networks& networks);

}  // namespace drover::agent
