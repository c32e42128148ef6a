// The check "invariant": whoever steps an engine then asks it for its own broken invariant.
#pragma once

#include "engine/base/invariant.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

inline void judge_invariants(World& world, Endpoint machine, const BrokenInvariant& broken) {
    world.judge("invariant");
    if (broken) world.fail("invariant", world.machine_name(machine) + ": " + *broken);
}

// The cost grows with the tasks that a node has had, so a busy node is checked less often.
template <class Engine>
void judge_node_invariants(World& world, std::uint32_t node, const Engine& engine) {
    const std::size_t tasks_per_step = world.scenario.large ? 1 : 32;
    const std::size_t period = 1 + world.nodes[node].tasks.started_count() / tasks_per_step;
    if (world.trace.count() % period == 0)
        judge_invariants(world, world.endpoint_of_node(node), engine.broken_invariant());
}

}  // namespace drover::sim
