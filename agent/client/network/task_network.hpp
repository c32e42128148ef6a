// An allocation's network, as the engine asks for it, as it is made, and as drivers need it.
#pragma once

#include "agent/client/network/networks.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

[[nodiscard]] network::Wish network_wish(const client::PrepareGround& effect);
[[nodiscard]] client::GroundPrepared prepared_ground(const Uuid& allocation,
                                                     const network::Made& made);
[[nodiscard]] drivers::TaskNetwork task_network(const client::StartTask& effect,
                                                const network::Networks& networks);

}  // namespace drover::agent
