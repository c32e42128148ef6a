#include "sim/world/nodes/node_plugin.hpp"

#include "sim/world/world.hpp"

namespace drover::sim {

void NodePlugin::disturb(World& world, NodeProcess& node, Prng& prng) {
    if (!node.agent_runs() || !is_healthy()) return;
    if (!std::exchange(is_announced_, true))
        return node.tell_later(world, {}, client::PluginObserved{"driver", state_});
    state_ = prng.chance(1, 2) ? State::ended : State::unresponsive;
    failing_starts_ = prng.below(4);
    if (state_ == State::ended)
        node.tell_later(world, {}, client::PluginObserved{"driver", State::disconnected});
}

void NodePlugin::supervise(World& world, NodeProcess& node, const client::SupervisePlugin& effect) {
    using namespace std::chrono_literals;
    if (effect.restarts) {
        world.judge("lifecycle");
        if (is_healthy()) world.fail("lifecycle", node.name() + " restarts a healthy plugin");
        world.marks.add("plugin.restarted");
        // The end of the replaced process is reported late.
        node.tell_later(world, 1s, client::PluginObserved{effect.name, State::disconnected});
        state_ = failing_starts_-- == 0 ? State::healthy : State::ended;
    }
    node.tell_later(world, state_ == State::unresponsive ? 5000ms : 50ms,
                    client::PluginObserved{effect.name, state_, "a simulated fault"});
}

}  // namespace drover::sim
