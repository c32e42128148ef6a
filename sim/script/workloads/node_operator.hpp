// An operator's requests to the servers about one node: the steps stop-allocations, purge-node and
// fence-node. A request is not retried, because it may be wrong a moment later.
#pragma once

#include <optional>

#include "sim/scenario/step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

// Returns false if there was nothing to send, or no leader. An operator fences only a machine that
// is off. Any other verb returns nothing.
[[nodiscard]] std::optional<bool> send_node_request(World& world, const NodeProcess& node,
                                                    const Step& step);

}  // namespace drover::sim
