// The check "ports": every allocation has the ports of its group, and no other allocation has them.
#pragma once

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

void check_ports(World& world, const state::StateView& view, const Uuid& node);

}  // namespace drover::sim
