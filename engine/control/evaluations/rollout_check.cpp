#include "engine/control/evaluations/rollout_check.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/reconcile.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::control {
namespace {

struct PlannedStops {
    std::set<Uuid> for_update, others;
    std::vector<Uuid> surplus;                   // those of `others` that are no longer needed
    std::vector<Uuid> moved;                     // those of `others` that migrate
    std::vector<state::AllocationPtr> updated;   // these need the budget
    std::vector<state::AllocationPtr> replaced;  // these have ended or must leave anyway
};

PlannedStops stops_of(const schema::Plan& plan) {
    PlannedStops stops;
    for (const schema::NodeAllocations& node : plan.stops()) {
        for (const schema::Allocation& one : node.allocations()) {
            const bool is_update = one.desired_description() == scheduler::stopped_for_update;
            (is_update ? stops.for_update : stops.others).insert(state::to_uuid(one.id()));
            if (one.desired_description() == scheduler::not_needed)
                stops.surplus.push_back(state::to_uuid(one.id()));
            if (one.desired_description() == scheduler::stopped_for_migration)
                stops.moved.push_back(state::to_uuid(one.id()));
        }
    }
    return stops;
}

bool overdraws_budget(const state::StateView& view, PlannedStops stops) {
    if (stops.updated.empty()) return false;
    const state::JobPtr job = view.job(state::job_of(*stops.updated.front()));
    if (!job) return false;
    // The scheduler stops a failed allocation only after it has computed the budget.
    for (const state::AllocationPtr& row : stops.replaced) {
        if (row->terminal()) stops.others.erase(row->id);
    }
    state::DisruptionBudget budget{view, job, state::Disruption::update, stops.others};
    for (const state::AllocationPtr& row : stops.replaced) budget.force(row);
    budget.sort(stops.updated);
    return !std::ranges::all_of(stops.updated, [&](const auto& row) { return budget.take(row); });
}

// A plan that scales down would stop a running instance, and keep one that has failed meanwhile.
bool keeps_new_failure(const state::StateView& view, const PlannedStops& stops,
                       std::uint64_t planned_at) {
    std::set<std::string_view> groups;
    std::optional<state::JobKey> job;
    for (const Uuid& id : stops.surplus) {
        const state::AllocationPtr row = view.allocation(id);
        if (!row || row->terminal() || type_of(*row->job) != schema::JobType::service) continue;
        groups.insert(row->body.task_group());
        job = state::job_of(*row);
    }
    if (!job) return false;
    return std::ranges::any_of(view.allocations_of(*job), [&](const state::AllocationPtr& row) {
        return row->client_status == state::ClientStatus::failed && !row->server_terminal() &&
               row->body.modify_index() > planned_at && groups.contains(row->body.task_group()) &&
               !stops.others.contains(row->id) && !stops.for_update.contains(row->id);
    });
}

// A failure follows the reschedule policy. A move would replace it without an attempt left, and
// claim the room in the quota that the failure has freed.
bool moves_new_failure(const state::StateView& view, const PlannedStops& stops,
                       std::uint64_t planned_at) {
    return std::ranges::any_of(stops.moved, [&](const Uuid& id) {
        const state::AllocationPtr row = view.allocation(id);
        return row && row->client_status == state::ClientStatus::failed &&
               !row->server_terminal() && row->body.modify_index() > planned_at &&
               type_of(*row->job) == schema::JobType::service;
    });
}

bool was_halted(const state::DeploymentPtr& deployment, std::uint64_t planned_at) {
    return deployment && deployment->modify_index() > planned_at &&
           (status_of(*deployment) == schema::DeploymentStatus::paused ||
            status_of(*deployment) == schema::DeploymentStatus::failed);
}

// A promotion releases only the canaries that exist, so this one would stay a canary.
bool has_missed_promotion(const state::StateView& view, const schema::Allocation& placed,
                          std::uint64_t planned_at) {
    if (placed.create_index() != 0 || !placed.deployment_status().canary()) return false;
    const state::DeploymentPtr deployment = view.deployment(state::to_uuid(placed.deployment_id()));
    if (!deployment || deployment->modify_index() <= planned_at) return false;
    const auto* const group = state::row_of_group(deployment->task_groups(), placed.task_group());
    return group != nullptr && group->promoted();
}

}  // namespace

bool is_rollout_overtaken(const state::StateView& view, const schema::Plan& plan,
                          std::uint64_t planned_at) {
    for (const std::string& id : plan.takeovers()) {
        const state::AllocationPtr surge = view.allocation(state::to_uuid(id));
        if (!surge ||
            (surge->body.modify_index() > planned_at && !state::is_ready_to_take_over(*surge)))
            return true;
    }
    PlannedStops stops = stops_of(plan);
    if (keeps_new_failure(view, stops, planned_at)) {
        SOMETIMES("control.failure_during_scale_down");
        return true;
    }
    if (moves_new_failure(view, stops, planned_at)) {
        SOMETIMES("control.failure_during_move");
        return true;
    }
    for (const schema::NodeAllocations& node : plan.placements()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (has_missed_promotion(view, one, planned_at)) return true;
            if (!one.surge_for().empty() &&
                was_halted(view.deployment(state::to_uuid(one.deployment_id())), planned_at))
                return true;
            if (one.previous_allocation().empty() || one.create_index() != 0) continue;
            const auto previous = view.allocation(state::to_uuid(one.previous_allocation()));
            // A duplicate gets another name, and the holder of its old name keeps serving.
            if (!previous || previous->body.name() != one.name()) continue;
            if (previous->body.job_version() != one.job_version() &&
                was_halted(view.deployment(state::to_uuid(one.deployment_id())), planned_at))
                return true;
            (stops.for_update.contains(previous->id) ? stops.updated : stops.replaced)
                .push_back(previous);
        }
    }
    return overdraws_budget(view, std::move(stops));
}

}  // namespace drover::control
