// The families of clock, disk and network faults. Each strike draws a timeline step. See swarm.hpp.
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/script/draw/pattern.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/step_text.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::pair<Family, std::string_view> family_patterns[]{
    {Family::clock_jump,
     "<jump|jump|jump|strobe>-clock, target: <@machine>, by: "
     "<|-><24h|24h|<1..600>s>, for: <@time>"},
    {Family::clock_drift, "drift-clock, target: <@machine>, ppm: <|-><100..20000>, for: <@time>"},
    {Family::suspend, "<suspend|pause>, target: <@machine>, for: <@time>"},
    {Family::torn, "tear-write, target: <@server>, restart: <@time>"},
    {Family::rot, "<rot|rot|fail-read>, target: <@server>, restart: <@time>"},
    {Family::misdirect, "misdirect, target: <@server>, restart: <@time>"},
    {Family::lost_write, "lose-write, target: <@server>, restart: <@time>"},
    {Family::fsync_lie, "fsync-lie, target: <@server>, for: <@time>"},
    {Family::wipe, "wipe, target: <@server>, restart: <@time>"},
    {Family::disk_swap, "swap-disks, target: <@server>, restart: <@time>"},
    {Family::disk_rollback, "rollback-disk, target: <@server>, for: <@time>"},
    {Family::disk_stall, "stall-disk, target: <@machine>, for: <@time><50%, delay: <10..900>ms>"},
    {Family::server_disk_full, "fill-disk, target: <@server>, for: <@time>"},
    {Family::filter, "<drop|hold>, messages: <@message>, <from|to>: <@server>, for: <@time>"},
    {Family::replay, "replay, from: <@server>, delay: uniform(0s..<1..30>s), for: <@time>"},
    {Family::clog, "<clog, target: <@machine>|swizzle, target: servers>, for: <@time>"},
    {Family::bandwidth, "limit-rate, from: <@machine>, bytes: <2..200>k, for: <@time>"},
    {Family::partial_partition, "partition, shape: <ring|bridge>, target: servers, for: <@time>"},
};

}  // namespace

std::string_view step_pattern(Family family) {
    for (const auto& [one, pattern] : family_patterns) {
        if (one == family) return pattern;
    }
    return {};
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
