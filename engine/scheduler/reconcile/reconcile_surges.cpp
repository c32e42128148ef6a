// Starts, retries and ends the surges of a job. See state/disruptions/surge.hpp.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/reconcile_run.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/purged_job.hpp"

namespace drover::scheduler {
namespace {

constexpr const char* surge_not_needed = "alloc not needed because its surge has ended";

enum class SurgeFate : std::uint8_t { goes_on, takes_over, stops };

bool is_reachable(const ReconcileInputs& inputs, const state::AllocationRow& row) {
    const auto node = inputs.tainted.find(row.node_id);
    return node == inputs.tainted.end() || (node->second && !is_away(*node->second));
}

bool is_step_of_rollout(const ReconcileInputs& inputs, const state::AllocationRow& surge) {
    const state::DeploymentPtr& deployment = inputs.deployment;
    return surge.body.job_version() == inputs.job->version() &&
           !(deployment && deployment->job_version() == inputs.job->version() &&
             status_of(*deployment) == schema::DeploymentStatus::failed);
}

// `old` is null if it was collected.
SurgeFate fate_of_surge(const ReconcileInputs& inputs, const state::AllocationRow& surge,
                        const state::AllocationRow* old) {
    const bool is_move = old != nullptr && old->body.job_version() == surge.body.job_version();
    const bool has_failed = surge.client_status == state::ClientStatus::failed;
    if (!is_move && !is_step_of_rollout(inputs, surge)) return SurgeFate::stops;
    if (should_migrate(surge) ||
        (!has_failed && (surge.terminal() || !is_reachable(inputs, surge))))
        return SurgeFate::stops;
    if (old == nullptr || !state::is_worth_keeping(*old) || !is_reachable(inputs, *old)) {
        SOMETIMES("scheduler.surge_outlives_old_allocation");
        return has_failed ? SurgeFate::stops : SurgeFate::takes_over;
    }
    if (is_move && !inputs.moving.contains(old->id)) return SurgeFate::stops;
    if (state::is_ready_to_take_over(surge)) return SurgeFate::takes_over;
    return inputs.moving.contains(surge.id) ? SurgeFate::stops : SurgeFate::goes_on;
}

}  // namespace

std::optional<Reconciliation> end_surges(const ReconcileInputs& inputs, Prng& prng) {
    if (!inputs.job || inputs.job->stop()) return std::nullopt;
    Reconciliation result;
    state::AllocationPtr ended;
    for (const state::AllocationPtr& surge : inputs.allocations) {
        if (surge->server_terminal() || !state::is_surge(*surge) ||
            state::is_of_purged_job(*surge, *inputs.job))
            continue;
        const auto found =
            std::ranges::equal_range(inputs.allocations, state::to_uuid(surge->body.surge_for()),
                                     {}, &state::AllocationRow::id);
        const state::AllocationPtr old = found.empty() ? nullptr : found.front();
        const SurgeFate fate = fate_of_surge(inputs, *surge, old.get());
        if (fate == SurgeFate::goes_on) continue;
        ended = surge;
        if (fate == SurgeFate::stops) {
            SOMETIMES("scheduler.surge_stopped");
            result.stops.push_back({surge, surge_not_needed, {}, {}});
            continue;
        }
        SOMETIMES("scheduler.surge_takes_over");
        result.takeovers.push_back(surge->id);
        if (old && !old->server_terminal())
            result.stops.push_back(
                {old, "alloc is stopped because its replacement has taken over", {}, {}});
    }
    if (!ended) return std::nullopt;
    JobRun{inputs, prng, result, std::nullopt}.follow_up({{ended, WallTime{}}}, "surge",
                                                         "created after a surge has ended");
    return result;
}

void GroupRun::start_surge(const state::AllocationPtr& old, state::JobPtr kept_version) {
    Placement& placement = placements_.emplace_back();
    placement.group = name_;
    placement.name = old->body.name();
    placement.kept_version = std::move(kept_version);
    placement.surge_for = old;
    surges_[old->id] = nullptr;
}

void GroupRun::stop_surge(const Uuid& old) {
    if (const auto surge = surges_.extract(old)) stop(surge.mapped(), surge_not_needed);
}

// Takes the allocations that are updated by a surge out of `turns`.
void GroupRun::surge_updates(std::vector<state::AllocationPtr>& turns) {
    if (group_.update().max_surge() <= 0) return;
    std::ranges::stable_partition(
        turns, [&](const auto& row) { return job_.inputs.moving.contains(row->id); });
    std::erase_if(turns, [&](const state::AllocationPtr& row) {
        const std::int64_t limit =
            state::surge_limit(job_.inputs.job, *row, state::Disruption::update);
        if (limit == 0 || classes_.disconnecting.contains(row->id)) return false;
        const auto surge = surges_.find(row->id);
        if (surge != surges_.end() && of_this_version(*surge->second)) return true;
        // A move with the old version may be stuck, and must not hold up the version that repairs
        // it.
        if (std::ssize(surges_) - (surge != surges_.end() ? 1 : 0) >= limit) return true;
        stop_surge(row->id);
        start_surge(row, nullptr);
        desired_.set_destructive_update(desired_.destructive_update() + 1);
        return true;
    });
}

void GroupRun::surge_moves() {
    if (surges_.empty() && job_.inputs.moving.empty()) return;
    Reconciliation& result = job_.result;
    std::set<Uuid> leaving;  // without a surge
    for (const Stop& one : std::span{result.stops}.subspan(first_stop_))
        leaving.insert(one.allocation->id);
    for (const Placement& one : std::span{result.destructive}.subspan(first_destructive_))
        leaving.insert(one.previous->id);
    for (const Uuid& id : leaving) stop_surge(id);
    for (const state::AllocationPtr& row : in_name_order(untainted_)) {
        if (!job_.inputs.moving.contains(row->id) || leaving.contains(row->id) ||
            !is_reachable(job_.inputs, *row))
            continue;
        const bool is_updated = in_place_.contains(row->id) && !job_.awaits_turn;
        if (const auto surge = surges_.find(row->id); surge != surges_.end()) {
            if (!is_updated) continue;
            const auto update = job_.inputs.updates.find(surge->second->id);
            if (update != job_.inputs.updates.end() && update->second == Update::in_place) {
                result.in_place.push_back(surge->second);
                desired_.set_in_place_update(desired_.in_place_update() + 1);
                continue;
            }
            stop_surge(row->id);
        }
        if (std::ssize(surges_) >=
            state::surge_limit(job_.inputs.job, *row, state::Disruption::drain))
            continue;
        start_surge(row, is_updated || of_this_version(*row) ? nullptr : row->job);
        placements_.back().is_move = true;
        desired_.set_migrate(desired_.migrate() + 1);
    }
}

// A failed or unhealthy surge is rescheduled by the group's policy. Its replacement is a surge too.
void GroupRun::retry_surges() {
    AllocationSet failed;
    for (const auto& [old, surge] : surges_) {
        if (surge && (surge->terminal() || state::is_unhealthy_surge(*surge)) && all_.contains(old))
            failed.emplace(surge->id, surge);
    }
    if (failed.empty()) return;
    const Rescheduling due = reschedule(failed, reschedule_inputs());
    for (const auto& [id, surge] : due.now) {
        SOMETIMES("scheduler.surge_rescheduled");
        start_surge(all_.at(state::to_uuid(surge->body.surge_for())),
                    of_this_version(*surge) ? nullptr : surge->job);
        placements_.back().previous = surge;
        placements_.back().reschedule = true;
        desired_.set_place(desired_.place() + 1);
        desired_.set_reschedule_now(desired_.reschedule_now() + 1);
    }
    for (const auto& [id, evaluation] :
         job_.follow_up(due.later, "alloc-reschedule", "created for delayed rescheduling"))
        job_.result.notes[id] = {failed.at(id), {}, {}, evaluation};
}

}  // namespace drover::scheduler
