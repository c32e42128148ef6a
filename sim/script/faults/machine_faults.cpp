#include "sim/script/faults/machine_faults.hpp"

#include "sim/world/world.hpp"

namespace drover::sim {

void MachineFaults::start(World& world) {
    const ClockOptions& options = world.scenario.world.clock;
    if (options == ClockOptions{}) return;
    Prng prng = world.stream("clocks");
    for (Hardware& machine : world.hardware) {
        machine.clock.jump(prng.between(Duration{}, 2 * options.offset) - options.offset);
        machine.clock.add_drift(world.now(),
                                static_cast<std::int64_t>(prng.below(2 * options.drift_ppm + 1)) -
                                    static_cast<std::int64_t>(options.drift_ppm));
    }
}

bool MachineFaults::pause(World& world, Endpoint machine, Duration time) {
    if (machine < world.servers.size()) {
        world.servers[machine].pause(world, time);
        return world.servers[machine].runs();
    }
    NodeProcess& node = world.nodes[machine - world.servers.size()];
    node.pause(world, time);
    return node.agent_runs();
}

void MachineFaults::undo_later(World& world, std::optional<Duration> delay, Action undo) {
    if (!delay) return;
    world.after(*delay, [undo = std::move(undo)](World& later) {
        if (!later.part<MachineFaults>().is_healed_) undo(later);
    });
}

void MachineFaults::heal(World& world) {
    is_healed_ = true;
    for (Hardware& machine : world.hardware) {
        machine.clock.synchronize(world.now());
        machine.cpu.until = std::min(machine.cpu.until, world.now());
        machine.disk.until = std::min(machine.disk.until, world.now());
    }
}

}  // namespace drover::sim
