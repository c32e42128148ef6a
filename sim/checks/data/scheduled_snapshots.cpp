#include "sim/checks/data/scheduled_snapshots.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "sim/world/invariants.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration store_delay_max = std::chrono::seconds{1};
// This covers the pause after a failure, and the requests around a save.
constexpr Duration snapshot_grace = std::chrono::seconds{45};

}  // namespace

void ScheduledSnapshots::server_started(World& world, const ServerProcess& server) {
    hosts_.insert_or_assign(
        server.number(),
        Host{control::SnapshotSchedule{
                 {*world.scenario.cluster.knobs.snapshot_interval, retain_, "drover-"}},
             ++incarnations_});
}

void ScheduledSnapshots::poll(World& world) {
    for (auto& [number, host] : hosts_) {
        const ServerProcess& server = world.servers[number];
        const bool leads = server.runs() && server.leads();
        const bool has_new_role = std::exchange(host.leads, leads) != leads;
        if (has_new_role) {
            host.cycle.reset();
            host.retry_from = {};
            host.is_work_stale = true;
        }
        if (has_new_role || !leads || server.paused(world.now())) host.calm_since = world.now();
        if (has_new_role || host.schedule.next_deadline().value_or(Instant::max()) <= world.now())
            step(world, number);
        if (world.now() - host.calm_since >
            *world.scenario.cluster.knobs.snapshot_interval + snapshot_grace)
            world.fail("scheduled-snapshots", "the leader's snapshot is overdue");
    }
}

void ScheduledSnapshots::step(World& world, std::uint32_t server) {
    Host& host = hosts_.at(server);
    std::vector<control::SnapshotEffect> effects;
    host.schedule.step(world.now(), world.wall(server), host.leads, effects);
    judge_invariants(world, server, host.schedule.broken_invariant());
    if (const auto deadline = host.schedule.next_deadline())
        world.at(*deadline, [](World& later) { later.part<ScheduledSnapshots>().poll(later); });
    if (effects.empty()) return;
    if (!host.leads) world.fail("scheduled-snapshots", "a follower uses the store");
    const auto work =
        std::make_shared<control::SnapshotWork>(std::get<control::SnapshotWork>(effects.front()));
    judge_cycle(world, server, *work);
    world.after(prng_.between(Duration{}, store_delay_max),
                [server, work, incarnation = host.incarnation](World& later) {
                    auto& self = later.part<ScheduledSnapshots>();
                    Host& own = self.hosts_.at(server);
                    const auto outcome = self.perform(later, own, *work);
                    if (own.incarnation != incarnation) return;
                    if (!outcome && !own.is_work_stale) {
                        own.cycle.reset();
                        own.retry_from = later.now() + std::chrono::seconds{1};
                    }
                    std::vector<control::SnapshotEffect> reports;
                    own.schedule.finish(later.now(), later.wall(server), outcome, reports);
                    self.step(later, server);
                });
}

// Between two saves come the interval, a verification and the removals.
void ScheduledSnapshots::judge_cycle(World& world, std::uint32_t server,
                                     const control::SnapshotWork& work) {
    using Kind = control::SnapshotWork::Kind;
    Host& host = hosts_.at(server);
    host.is_work_stale = false;
    const auto require = [&](bool holds, const std::string& violation) {
        if (!holds) world.fail("scheduled-snapshots", "the leader " + violation);
    };
    require(world.now() >= host.retry_from, "retries without a pause");
    if (host.cycle) {
        Cycle& cycle = *host.cycle;
        if (work.kind == Kind::verify) {
            require(work.name == cycle.saved && !std::exchange(cycle.is_verified, true),
                    "verifies the wrong snapshot");
        } else if (work.kind == Kind::list) {
            cycle.owes_removal = std::cmp_greater(
                std::distance(is_sound_.begin(), is_sound_.upper_bound(cycle.saved)), retain_);
        } else {
            const auto status = host.schedule.status();
            require(cycle.is_verified && status && status->newest == cycle.saved &&
                        status->error.empty(),
                    "has not verified " + cycle.saved);
        }
        if (work.kind == Kind::save) {
            // Names have whole seconds.
            const Duration gap = std::max(world.now() - cycle.at, world.wall(server) - cycle.wall) +
                                 std::chrono::seconds{2};
            require(gap >= *world.scenario.cluster.knobs.snapshot_interval, "saves too early");
            require(!cycle.owes_removal, "keeps too many snapshots");
        }
    }
    if (work.kind == Kind::save) host.cycle = Cycle{work.name, world.now(), world.wall(server)};
}

Result<std::vector<std::string>> ScheduledSnapshots::perform(World& world, Host& host,
                                                             const control::SnapshotWork& work) {
    using Kind = control::SnapshotWork::Kind;
    world.judge("scheduled-snapshots");
    const bool fails = prng_.chance(1, 12);
    const auto stored = is_sound_.find(work.name);
    const bool is_unreadable =
        work.kind == Kind::verify && (stored == is_sound_.end() || !stored->second);
    if (fails || is_unreadable || work.kind == Kind::save) host.calm_since = world.now();
    if (fails) return fail(Errc::timed_out, "the store does not answer");
    if (is_unreadable)
        return fail(stored == is_sound_.end() ? Errc::not_found : Errc::corrupt,
                    "it is unreadable");
    if (work.kind == Kind::save) is_sound_.emplace(work.name, !prng_.chance(1, 6));
    if (work.kind == Kind::remove) remove(world, host, work.name);
    if (work.kind == Kind::list) host.removed_unseen = 0;
    std::vector<std::string> names{"drover-notes.txt"};
    for (const auto& [name, is_sound] : is_sound_) names.push_back(name);
    return names;
}

// "An older snapshot is removed only after a newer one was verified."
void ScheduledSnapshots::remove(World& world, const Host& remover, const std::string& name) {
    const auto removed = is_sound_.extract(name);
    for (auto& [number, host] : hosts_) {
        if (host.cycle && !removed.empty()) host.cycle->owes_removal = false;
        if (&host != &remover && !removed.empty() && !removed.mapped()) ++host.removed_unseen;
    }
    if (removed.empty() || !removed.mapped()) return;
    world.marks.add("snapshot.pruned");
    const bool has_newer = std::any_of(is_sound_.upper_bound(name), is_sound_.end(),
                                       [](const auto& one) { return one.second; });
    if (is_sound_.size() < retain_) SOMETIMES("checks.snapshot_counted_after_its_removal");
    if (!has_newer || is_sound_.size() + remover.removed_unseen < retain_)
        world.fail("scheduled-snapshots", name + " is removed, although it is still needed");
}

}  // namespace drover::sim
