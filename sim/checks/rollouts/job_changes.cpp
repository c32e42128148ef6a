#include "sim/checks/rollouts/job_changes.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/job.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "sim/checks/rollouts/disruptions.hpp"
#include "sim/checks/rollouts/replacement_versions.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

JobSnapshot snapshot_of(const state::StateView& view, const state::JobPtr& job) {
    const state::JobKey key = state::key_of(*job);
    JobSnapshot snapshot{job, view.latest_deployment(key), {}};
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if (row->job->create_index() != job->create_index()) continue;
        snapshot.rows.push_back(row);
        for (const auto& entry : state::instances_of(view.tables(), row->id)) {
            snapshot.listed.insert(row->id);
            if (entry->health() == entry->PENDING || entry->health() == entry->FAILING)
                snapshot.failing.insert(row->id);
        }
    }
    return snapshot;
}

// Returns the jobs of the allocations that have got an order since `before`.
std::set<state::JobKey> jobs_with_orders(const state::StateView& before,
                                         const state::StateView& after) {
    std::set<state::JobKey> jobs;
    const schema::Job* last = nullptr;
    state::AllocationTable::visit_changes(
        before.tables().of<state::Allocations>(), after.tables().of<state::Allocations>(),
        [&](const Uuid&, const state::AllocationPtr* was, const state::AllocationPtr* now) {
            if (now == nullptr || (was != nullptr && *was == *now) || (*now)->job.get() == last ||
                (*now)->body.alloc_modify_index() <= before.applied_index())
                return;
            last = (*now)->job.get();
            jobs.insert(state::key_of(*last));
        });
    return jobs;
}

void compare_jobs(World& world, const state::StateView& before, const state::StateView& after) {
    auto& sampler = world.part<Sampler>();
    if (!sampler.admits(world, "rollout-changes", sampler.touches_anything())) return;
    sampler.charge(world, "rollout-changes", sampler.touches_anything(),
                   after.tables().of<state::Allocations>().size() / 16);
    for (const state::JobKey& key : jobs_with_orders(before, after)) {
        const state::JobPtr was = before.job(key), job = after.job(key);
        if (!was || !job || job->stop() || job->type().ends_with("batch") ||
            was->job_modify_index() != job->job_modify_index() ||
            !sampler.admits(world, "rollout-changes", sampler.touches_job(key.id)))
            continue;
        const JobSnapshot old = snapshot_of(before, was), now = snapshot_of(after, job);
        const JobChange change{after, old, now, before.feature_level()};
        check_disruptions(world, change);
        check_replacement_versions(world, change);
        sampler.charge(world, "rollout-changes", sampler.touches_job(key.id), 20 * now.rows.size());
    }
}

}  // namespace

const state::AllocationRow* JobSnapshot::find(const Uuid& id) const {
    const auto at = std::ranges::lower_bound(rows, id, {}, &state::AllocationRow::id);
    return at != rows.end() && (*at)->id == id ? at->get() : nullptr;
}

void JobChangeChecker::log_written(const ServerProcess& server, const raft::WriteLog& write) {
    if (server.release().empty() || write.entries.empty()) return;
    other_release_index_ = std::max(other_release_index_, write.entries.back().index.value());
}

void JobChangeChecker::server_stepped(World& world, const ServerProcess& server) {
    using enum state::Table;
    const state::StateView& view = server.view();
    const std::uint64_t index = std::max(
        {view.table_index(allocations), view.table_index(jobs), view.table_index(deployments)});
    const std::uint64_t since = checked_.applied_index();
    if (index <= since || !world.scenario.checks.model) return;
    const state::StateView before = std::exchange(checked_, view);
    const bool has_other_release = std::ranges::any_of(
        world.servers, [](const ServerProcess& one) { return !one.release().empty(); });
    if (!world.omits("rollouts-of-releases", has_other_release || since < other_release_index_) &&
        view.table_index(restoration_pieces) <= since)
        compare_jobs(world, before, checked_);
}

}  // namespace drover::sim
