// The families of clock, disk and network faults. Each strike draws a timeline step. See swarm.hpp.
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/script/draw/pattern.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

std::string_view step_pattern(Family family) {
    switch (family) {
        case Family::clock_jump:
            return "<jump|jump|jump|strobe>-clock, target: <@machine>, by: "
                   "<|-><24h|24h|<1..600>s>, for: <@time>";
        case Family::clock_drift:
            return "drift-clock, target: <@machine>, ppm: <|-><100..20000>, for: <@time>";
        case Family::suspend:
            return "<suspend|pause>, target: <@machine>, for: <@time>";
        case Family::torn:
            return "tear-write, target: <@server>, restart: <@time>";
        case Family::rot:
            return "<rot|rot|fail-read>, target: <@server>, restart: <@time>";
        case Family::misdirect:
            return "misdirect, target: <@server>, restart: <@time>";
        case Family::lost_write:
            return "lose-write, target: <@server>, restart: <@time>";
        case Family::fsync_lie:
            return "fsync-lie, target: <@server>, for: <@time>";
        case Family::wipe:
            return "wipe, target: <@server>, restart: <@time>";
        case Family::disk_swap:
            return "swap-disks, target: <@server>, restart: <@time>";
        case Family::disk_rollback:
            return "rollback-disk, target: <@server>, for: <@time>";
        case Family::disk_stall:
            return "stall-disk, target: <@machine>, for: <@time><50%, delay: <10..900>ms>";
        case Family::server_disk_full:
            return "fill-disk, target: <@server>, for: <@time>";
        case Family::filter:
            return "<drop|hold>, messages: <@message>, <from|to>: <@server>, for: <@time>";
        case Family::replay:
            return "replay, from: <@server>, delay: uniform(0s..<1..30>s), for: <@time>";
        case Family::clog:
            return "<clog, target: <@machine>|swizzle, target: servers>, for: <@time>";
        case Family::bandwidth:
            return "limit-rate, from: <@machine>, bytes: <2..200>k, for: <@time>";
        case Family::partial_partition:
            return "partition, shape: <ring|bridge>, target: servers, for: <@time>";
        default:
            return {};
    }
}

void SwarmFaults::strike_with_step(World& world, Family family, Duration lasting) {
    Drawer draw{Prng{prng_.next()}};
    draw.define("server", numbered("server(", world.servers.size(), ")"));
    draw.define("machine", world.nodes.empty()
                               ? "<@server>"
                               : "<<@server>|" + numbered("node(", world.nodes.size(), ")") + ">");
    draw.define("message", std::string{draw.one_of(message_kind_names)});
    draw.define("time", exact_seconds(lasting));
    strike_as(world, draw.text(step_pattern(family)));
}

void SwarmFaults::strike_as(World& world, const std::string& step) {
    report_step(world, step);
    world.part<Faults>().strike(world, read_own_step(step, world.scenario));
}

}  // namespace drover::sim
