#include "sim/checks/rollouts/rolling_restarts.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Returns true if the allocation holds a restart slot. An allocation that was ever disconnected is
// ignored, because whether it counts depends on when its node reconnected.
bool holds_restart_slot(const state::AllocationRow& row) {
    return row.body.restart_wish() != 0 && row.body.restart_wish() == row.body.restart_granted() &&
           row.body.alloc_states().empty();
}

// Advances `last` to its latest replacement. Returns false once the replacement is healthy or has
// ended without failing. A garbage-collected allocation keeps its last observed state.
bool is_still_broken(const state::StateView& view, const Uuid& first, state::AllocationPtr& last) {
    if (const auto row = view.allocation(first); row && !holds_restart_slot(*row)) return false;
    if (auto stored = view.allocation(last->id)) last = std::move(stored);
    while (last) {
        if (last->id != first && last->body.deployment_status().healthy()) return false;
        if (last->terminal() && last->client_status != state::ClientStatus::failed) return false;
        if (last->body.next_allocation().empty()) return !last->server_terminal();
        last = view.allocation(state::to_uuid(last->body.next_allocation()));
    }
    return false;
}

bool may_restart_jobs(const Scenario& scenario) {
    return has_step(scenario, Impact::rolling_restart) ||
           std::ranges::count(scenario.clients, "administrator", &ClientLoad::kind) != 0;
}

}  // namespace

void RollingRestartChecker::check(World& world) {
    saw_other_release_ =
        saw_other_release_ || std::ranges::any_of(world.servers, [](const ServerProcess& server) {
            return !server.release().empty();
        });
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return;
    const state::StateView& view = server->view();
    const std::uint64_t restored = view.table_index(state::Table::restoration_pieces);
    if (std::exchange(restore_index_, restored) != restored ||
        view.applied_index() < checked_index_) {
        rollouts_.clear();
    }
    if (std::exchange(checked_index_, view.applied_index()) == view.applied_index()) return;
    const bool restarts_jobs = may_restart_jobs(world.scenario);
    for (const JobLoad& load : world.scenario.jobs) {
        if (!load.rolls && !restarts_jobs) continue;
        const state::JobKey key = world.key_of(load.id);
        const state::JobPtr job = view.job(key);
        if (!job) continue;
        if (saw_other_release_ || job->type() != "service") rollouts_[key].failed.clear();
        check_job(world, view, job, rollouts_[key]);
    }
}

void RollingRestartChecker::follow_failures(const state::StateView& view) {
    if (view.applied_index() <= checked_index_) return;
    for (auto& [job, rollout] : rollouts_) {
        for (auto at = rollout.failed.begin(); at != rollout.failed.end();)
            at = is_still_broken(view, at->first, at->second) ? std::next(at)
                                                              : rollout.failed.erase(at);
    }
}

// The limit is checked only when a restart slot is granted, because lowering max_parallel revokes
// no slot.
void RollingRestartChecker::check_job(World& world, const state::StateView& view,
                                      const state::JobPtr& job, Rollout& rollout) {
    const bool is_same_job =
        std::exchange(rollout.job_modify_index, job->job_modify_index()) == job->job_modify_index();
    if (!is_same_job || job->status() == "dead") rollout.failed.clear();
    std::map<std::string, std::vector<Uuid>> held;  // the holders, by group
    std::set<Uuid> broken;  // holders that have replaced each other are one instance
    for (auto at = rollout.failed.begin(); at != rollout.failed.end();) {
        const bool is_broken = is_still_broken(view, at->first, at->second);
        if (is_broken && broken.insert(at->second->id).second)
            held[std::string{at->second->body.task_group()}].push_back(at->first);
        at = is_broken ? std::next(at) : rollout.failed.erase(at);
    }
    std::set<std::string> with_new_slot;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(*job))) {
        if (!holds_restart_slot(*row) || row->body.job_create_index() != job->create_index())
            continue;
        if (row->client_status == state::ClientStatus::failed) rollout.failed.emplace(row->id, row);
        if (row->terminal()) continue;
        const std::string group{row->body.task_group()};
        held[group].push_back(row->id);
        const std::uint64_t turn = row->body.restart_granted();
        if (std::exchange(rollout.granted[row->id], turn) != turn) with_new_slot.insert(group);
    }
    for (const std::string& name : with_new_slot) {
        const schema::TaskGroup* const group = state::indexed_group(job, name);
        if (!is_same_job || group == nullptr) continue;
        const std::int32_t most = std::max(group->update().max_parallel(), 1);
        world.judge("rolling-restart");
        if (std::ssize(held[name]) <= most) continue;
        std::string holders;
        for (const Uuid& id : held[name]) holders += " " + id.text().substr(0, 8);
        world.fail("rolling-restart", "the rolling restart of job " + job->id() + " occupies " +
                                          std::to_string(held[name].size()) +
                                          " allocations, but max_parallel is " +
                                          std::to_string(most) + ":" + holders);
    }
}

}  // namespace drover::sim
