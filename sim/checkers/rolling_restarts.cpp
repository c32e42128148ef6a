// See turn_checker.hpp.
#include "sim/checkers/rolling_restarts.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/group_index.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

// The count of one that was out of reach depends on when its node came back.
bool is_in_its_turn(const state::AllocationRow& row) {
    return row.body.restart_wish() != 0 && row.body.restart_wish() == row.body.restart_granted() &&
           row.body.alloc_states().empty();
}

// Follows `last` to its latest replacement. False once the instance is healthy again, or has ended
// for another reason than a failure. A record that has gone counts as it was last seen.
bool is_still_broken(const state::StateView& view, const Uuid& first, state::AllocationPtr& last) {
    if (const auto row = view.allocation(first); row && !is_in_its_turn(*row)) return false;
    if (auto stored = view.allocation(last->id)) last = std::move(stored);
    while (last) {
        if (last->id != first && last->body.deployment_status().healthy()) return false;
        if (last->terminal() && last->client_status != state::ClientStatus::failed) return false;
        if (last->body.next_allocation().empty()) return !last->server_terminal();
        last = view.allocation(state::to_uuid(last->body.next_allocation()));
    }
    return false;
}

}  // namespace

void TurnChecker::look(World& world) {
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
    for (const JobLoad& load : world.scenario.jobs) {
        if (!load.rolls) continue;
        const state::JobKey key = world.key_of(load.id);
        const state::JobPtr job = view.job(key);
        if (!job) continue;
        if (saw_other_release_ || job->type() != "service") rollouts_[key].failed.clear();
        check(world, view, job, rollouts_[key]);
    }
}

// It judges when a turn is granted: a lower max_parallel takes none back.
void TurnChecker::check(World& world, const state::StateView& view, const state::JobPtr& job,
                        Rollout& rollout) {
    const bool is_same_job =
        std::exchange(rollout.job_modify_index, job->job_modify_index()) == job->job_modify_index();
    if (!is_same_job || job->status() == "dead") rollout.failed.clear();
    std::map<std::string, std::int32_t> held;
    for (auto at = rollout.failed.begin(); at != rollout.failed.end();) {
        const bool is_broken = is_still_broken(view, at->first, at->second);
        if (is_broken) ++held[std::string{at->second->body.task_group()}];
        at = is_broken ? std::next(at) : rollout.failed.erase(at);
    }
    std::set<std::string> with_new_turn;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(*job))) {
        if (!is_in_its_turn(*row) || row->body.job_create_index() != job->create_index()) continue;
        if (row->client_status == state::ClientStatus::failed) rollout.failed.emplace(row->id, row);
        if (row->terminal()) continue;
        const std::string group{row->body.task_group()};
        ++held[group];
        const std::uint64_t turn = row->body.restart_granted();
        if (std::exchange(rollout.granted[row->id], turn) != turn) with_new_turn.insert(group);
    }
    for (const std::string& name : with_new_turn) {
        const schema::TaskGroup* const group = state::indexed_group(job, name);
        if (!is_same_job || group == nullptr) continue;
        const std::int32_t most = std::max(group->update().max_parallel(), 1);
        if (held[name] <= most) continue;
        world.fail("rolling-restart", "the rolling restart of job " + job->id() + " holds " +
                                          std::to_string(held[name]) +
                                          " allocations, and max_parallel is " +
                                          std::to_string(most));
    }
}

}  // namespace drover::sim
