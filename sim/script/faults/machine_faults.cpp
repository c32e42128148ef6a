#include "sim/script/faults/machine_faults.hpp"

#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration usual_fault_time = std::chrono::seconds{5};
constexpr Duration usual_downtime = std::chrono::seconds{1};

bool pause_process(World& world, Endpoint machine, Duration time) {
    if (machine < world.servers.size()) {
        world.servers[machine].pause(world, time);
        return world.servers[machine].runs();
    }
    NodeProcess& node = world.nodes[machine - world.servers.size()];
    node.pause(world, time);
    return node.agent_runs();
}

void crash_in_write(World& world, Endpoint machine, Duration downtime) {
    if (machine < world.servers.size()) return world.servers[machine].crash_in_next_write(downtime);
    world.nodes[machine - world.servers.size()].disk.kill_agent_in_next_write(downtime);
}

}  // namespace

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

std::optional<bool> MachineFaults::perform(World& world, const Step& step, Endpoint machine) {
    Hardware& hardware = world.hardware[machine];
    const Instant end = world.now() + step.lasting.value_or(usual_fault_time);
    switch (step.verb) {
        case Verb::jump_clock:
            jump(world, machine, step.offset);
            undo_later(world, step.lasting,
                       [machine, by = step.offset](World& later) { jump(later, machine, -by); });
            return true;
        case Verb::strobe_clock:
            strobe(world, machine, step, end);
            return true;
        case Verb::drift_clock:
            world.marks.add("clock.drifted");
            hardware.clock.add_drift(world.now(), step.drift_ppm);
            undo_later(world, step.lasting, [machine, ppm = step.drift_ppm](World& later) {
                later.hardware[machine].clock.add_drift(later.now(), -ppm);
            });
            return true;
        case Verb::pause:
            return pause_process(world, machine, step.lasting.value_or(usual_downtime));
        case Verb::suspend:
            if (!pause_process(world, machine, end - world.now())) return false;
            world.marks.add("clock.suspended");
            hardware.clock.suspend(world.now(), end);
            return true;
        case Verb::slow:
            hardware.cpu = {std::max(end, hardware.cpu.until), step.distribution};
            return true;
        case Verb::stall_disk:
            world.marks.add("disk.stalled");
            hardware.disk = {std::max(end, hardware.disk.until), step.distribution};
            return true;
        case Verb::crash_in_write:
            crash_in_write(world, machine, step.restart.value_or(usual_downtime));
            return true;
        case Verb::rot:
            if (machine < world.servers.size()) return std::nullopt;
            return world.nodes[machine - world.servers.size()].disk.rot(
                world, step.restart.value_or(usual_downtime));
        case Verb::crash_at:
            hardware.planned_crash = {step.point, step.kept_writes,
                                      step.restart.value_or(usual_downtime)};
            return step.point > hardware.crash_points;
        default:
            return std::nullopt;
    }
}

void MachineFaults::jump(World& world, Endpoint machine, Duration by) {
    world.hardware[machine].clock.jump(by);
    world.marks.add("clock.jumped");
    world.trace.event(world.now(), "clock.jumped", machine + 1,
                      static_cast<std::uint64_t>(by.count()));
}

void MachineFaults::strobe(World& world, Endpoint machine, const Step& step, Instant end) {
    if (world.now() >= end) return;
    jump(world, machine, step.offset);
    undo_later(world, std::min(step.period / 2, end - world.now()),
               [machine, by = step.offset](World& later) { jump(later, machine, -by); });
    undo_later(world, step.period,
               [machine, step, end](World& later) { strobe(later, machine, step, end); });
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
