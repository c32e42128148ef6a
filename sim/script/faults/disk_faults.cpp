#include "sim/script/faults/disk_faults.hpp"

#include "sim/script/faults/faults.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using DiskHealth = ServerProcess::DiskHealth;

constexpr Duration repair_interval = std::chrono::seconds{1};
constexpr Duration removal_timeout = std::chrono::seconds{5};

// No consensus protocol notices that a disk has gone back in time. That is harmless only if the
// disk forgets no vote, and all other servers have synced what it forgets.
bool is_safe_to_forget(const World& world, const Disk& disk, const Disk& image) {
    const raft::HardState now = disk.hard_state(), then = image.hard_state();
    if (now.term != then.term || now.vote != then.vote || !disk.mark()) return false;
    return std::ranges::all_of(world.servers, [&](const ServerProcess& other) {
        const auto& mark = other.disk().mark();
        return mark && mark->term == disk.mark()->term && mark->index >= disk.mark()->index;
    });
}

}  // namespace

bool DiskFaults::damage(World& world, std::uint32_t server, Disk::Damage kind, Duration downtime) {
    if (!may_damage(world, server)) return false;
    take_down(world, server, downtime);
    world.servers[server].disk().damage(kind, prng_);
    if (kind == Disk::Damage::wipe) world.servers[server].start_afresh(world);
    return true;
}

bool DiskFaults::tear_next_append(const World& world, std::uint32_t server, Duration downtime) {
    if (may_damage(world, server)) tears_[server] = downtime;
    return tears_.contains(server);
}

bool DiskFaults::roll_back_after(World& world, std::uint32_t server, Duration delay, Rollback how) {
    const ServerProcess& process = world.servers[server];
    world.after(delay, [server, how, id = process.raft_id(),
                        image = std::make_shared<const Disk>(process.disk())](World& later) {
        if (later.servers[server].raft_id() == id)
            later.part<DiskFaults>().roll_back(later, server, *image, how);
    });
    return how.is_unsafe || may_damage(world, server);
}

bool DiskFaults::may_damage(const World& world, std::uint32_t server) const {
    const ServerProcess& process = world.servers[server];
    if (is_healed_ || damaged_.contains(server) || !process.disk().mark()) return false;
    const ServerProcess* const leader = world.leader();
    if (world.scenario.swarm.unlimited && !damaged_.empty()) return true;
    if (leader == nullptr) return false;
    if (world.scenario.swarm.unlimited) return true;
    const Members& members = world.part<Members>();
    // A restarted server uses the former membership until it knows that the change is committed.
    const auto intact = std::ranges::count_if(world.servers, [&](const ServerProcess& one) {
        return &one != &process && !damaged_.contains(one.number()) && one.runs() &&
               leader->conf().votes(one.raft_id()) && one.conf() == leader->conf() &&
               one.disk().hard_state().commit >= last_membership_change_;
    });
    return members.settled() && members.out_count() == 0 && 2 * intact > std::ssize(world.servers);
}

void DiskFaults::take_down(World& world, std::uint32_t server, Duration downtime) {
    ServerProcess& process = world.servers[server];
    raft::Index last = process.disk().mark().value_or(raft::EntryId{}).index;
    // A server that keeps crashing on a full disk acknowledges entries beyond its mark.
    if (const ServerProcess* const leader = world.leader())
        last = std::max(last, leader->last_index());
    const bool is_new = damaged_.try_emplace(server, Damaged{process.info(), last}).second;
    world.marks.add("disk.damaged");
    world.part<Faults>().crash(world, server, Persist::any, downtime);
    process.set_disk_health(DiskHealth::suspect);
    if (is_new)
        world.after(repair_interval,
                    [server](World& later) { later.part<DiskFaults>().repair(later, server); });
}

void DiskFaults::log_written(World& world, const ServerProcess& server,
                             const raft::WriteLog& write) {
    for (const raft::Entry& entry : write.entries) {
        if (entry.kind == raft::EntryKind::conf_change)
            last_membership_change_ = std::max(last_membership_change_, entry.index);
    }
    if (write.entries.empty() || !tears_.contains(server.number())) return;
    world.after(Duration{}, [number = server.number(),
                             downtime = tears_.extract(server.number()).mapped()](World& later) {
        DiskFaults& self = later.part<DiskFaults>();
        if (!self.may_damage(later, number)) return;
        later.servers[number].disk().tear(self.prng_);
        self.take_down(later, number, downtime);
    });
}

void DiskFaults::roll_back(World& world, std::uint32_t server, const Disk& image, Rollback how) {
    Disk& disk = world.servers[server].disk();
    if (!how.is_unsafe &&
        !(may_damage(world, server) && damaged_.empty() && is_safe_to_forget(world, disk, image)))
        return;
    take_down(world, server, repair_interval);
    const auto snapshot = disk.snapshot();
    disk = image;
    disk.keep_unsynced(0);
    if (how.may_keep_snapshot && snapshot && prng_.chance(1, 2)) disk.save_snapshot(*snapshot);
    world.marks.add("disk.rolled_back");
}

void DiskFaults::repair(World& world, std::uint32_t server) {
    ServerProcess& process = world.servers[server];
    const Damaged& damaged = damaged_.at(server);
    const raft::RaftId former{damaged.identity.raft_id()};
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) {
        // The manual allows the repair only while the other servers have a majority.
    } else if (process.disk_health() == DiskHealth::refused) {
        process.start_afresh(world);
        world.part<Faults>().restart_server(world, server, Duration{});
    } else if (process.raft_id() != former && leader->conf().contains(former)) {
        world.requests.ask(world, std::nullopt, leader->number(),
                           remove_peer_request(Uuid::mint(world.wall(), prng_), damaged.identity),
                           removal_timeout, [](World&, const Answer&) {});
    } else if (world.frozen(server) ||
               (process.runs() && process.conf().votes(process.raft_id()) &&
                process.conf() == leader->conf() &&
                process.commit_index() >= std::min(damaged.last_index, leader->last_index()) &&
                !process.disk().write_in_flight())) {
        process.set_disk_health(DiskHealth::good);
        damaged_.erase(server);
        return;
    }
    world.after(repair_interval,
                [server](World& later) { later.part<DiskFaults>().repair(later, server); });
}

void DiskFaults::heal(World& world) {
    is_healed_ = true;
    for (ServerProcess& server : world.servers) {
        if (server.disk_full_until() > world.now()) server.fill_disk(world.now());
    }
}

}  // namespace drover::sim
