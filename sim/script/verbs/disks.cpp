// The verbs that make a disk fail, stall or lose data. DiskFaults limits and repairs the damage.
#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/faults/invocation.hpp"

namespace drover::sim {
namespace {

constexpr StepKey<read_flag> unsafe_key{"unsafe"};

constexpr const char* no_majority =
    "the other servers had no healthy majority; choose another moment, or write "
    "swarm: {faults: unlimited}";

void tear_append(Invocation& call) {
    call.note_effect(
        call.world.part<DiskFaults>().tear_next_append(call.world, call.machine, call.downtime()),
        no_majority);
}

template <Disk::Damage kind>
void damage_disk(Invocation& call) {
    call.note_effect(
        call.world.part<DiskFaults>().damage(call.world, call.machine, kind, call.downtime()),
        no_majority);
}

template <bool may_keep_snapshot>
void roll_back_disk(Invocation& call) {
    call.note_effect(
        call.world.part<DiskFaults>().roll_back_after(call.world, call.machine, call.lasting(),
                                                      {may_keep_snapshot, call.step[unsafe_key]}),
        no_majority);
}

void swap_disks(Invocation& call) {
    World& world = call.world;
    ServerProcess& next = world.servers[(call.machine + 1) % world.servers.size()];
    call.note_effect(next.number() != call.machine, "the cluster has only one server");
    if (!call.has_effect) return;
    world.connections.begin(world);
    for (const std::uint32_t server : {call.machine, next.number()})
        call.faults().crash(world, server, Persist::all, call.downtime());
    call.server().swap_disk_with(next);
    world.marks.add("disk.swapped");
}

void stall_disk(Invocation& call) {
    call.world.marks.add("disk.stalled");
    auto& disk = call.world.hardware[call.machine].disk;
    disk = {std::max(call.world.now() + call.lasting(), disk.until), call.step[delay_key]};
}

// A server recovers from these without an operator.
constexpr Verb disk_error_rows[]{
    {.form = {"damage-snapshot", Actors::servers, {"gap"}},
     .summary = "A bit of the server's newest snapshot file flips. The server finds that out at "
                "its next start",
     .action =
         [](Invocation& call) {
             call.note_effect(call.server().damage_snapshot(),
                              "the server had saved no snapshot yet");
         }},
    {.form = {"fail-write", Actors::servers, {"restart", "gap"}},
     .summary = "The server's next sync fails. The server halts, and restarts after 1s",
     .action = [](Invocation& call) { call.server().fail_next_write(call.downtime()); },
     .draws = {{1, "current", "fail-write, target: <@server>, restart: <@time>", 11}}},
    {.form = {"fail-snapshots", Actors::servers, {"for", "gap"}},
     .summary = "The server cannot save a snapshot, for 5s by default",
     .action =
         [](Invocation& call) { call.server().fail_snapshots(call.world.now() + call.lasting()); },
     .draws = {{1, "current", "fail-snapshots, target: <@server>, for: <@time>", 12}}},
};

constexpr Verb disk_damage_rows[]{
    {.form = {"tear-write", Actors::servers, {"restart", "gap"}},
     .summary = "The server crashes in its next append, and a part of the record reaches the disk",
     .impact = Impact::disk_damage,
     .action = tear_append},
    {.form = {"rot", Actors::both, {"restart", "gap"}},
     .summary = "A bit of a stored record flips. On a node, the agent restarts and cannot decode a "
                "record of a running allocation",
     .impact = Impact::disk_damage,
     .action = damage_disk<Disk::Damage::rot>,
     .node_action =
         [](Invocation& call) {
             call.note_effect(call.node().disk.rot(call.world, call.downtime()),
                              "the node had no running task with a record of this release");
         }},
    {.form = {"misdirect", Actors::servers, {"restart", "gap"}},
     .summary = "A stored record is overwritten by another one",
     .impact = Impact::disk_damage,
     .action = damage_disk<Disk::Damage::misdirect>},
    {.form = {"lose-write", Actors::servers, {"restart", "gap"}},
     .summary = "A stored record disappears",
     .impact = Impact::disk_damage,
     .action = damage_disk<Disk::Damage::lose_write>},
    {.form = {"fail-read", Actors::servers, {"restart", "gap"}},
     .summary = "The disk becomes unreadable",
     .impact = Impact::disk_damage,
     .action = damage_disk<Disk::Damage::fail_read>},
    {.form = {"wipe", Actors::servers, {"restart", "gap"}},
     .summary = "The disk is erased, and the machine starts as a new server",
     .impact = Impact::disk_damage,
     .action = damage_disk<Disk::Damage::wipe>},
    {.form = {"fsync-lie", Actors::servers, {"for", unsafe_key, "gap"}},
     .summary = "Syncs have no effect, for 5s by default. Then the power fails",
     .impact = Impact::disk_damage,
     .action = roll_back_disk<true>},
    {.form = {"rollback-disk", Actors::servers, {"for", unsafe_key, "gap"}},
     .summary = "The disk is copied, and is restored from that copy after 5s by default",
     .impact = Impact::disk_damage,
     .action = roll_back_disk<false>},
    {.form = {"swap-disks", Actors::servers, {"restart", "gap"}},
     .summary = "The server and the next one restart with each other's disk",
     .action = swap_disks},
    {.form = {"stall-disk", Actors::both, {"for", delay_key, "gap"}},
     .summary =
         "Syncs wait until the fault ends, after 5s by default. With `delay`, they are only slower",
     .impact = Impact::slowdown,
     .action = stall_disk,
     .draws = {{2, "", "stall-disk, target: <@machine>, for: <@time><50%, delay: <10..900>ms>",
                77}},
     .trials = {{Trial::node, "stall-disk, for: 15s", 29}}},
};

}  // namespace

std::span<const Verb> disk_error_verbs() { return disk_error_rows; }
std::span<const Verb> disk_damage_verbs() { return disk_damage_rows; }

}  // namespace drover::sim
