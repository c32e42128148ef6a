// See rollout_check.hpp.
#include "engine/control/rollout_check.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "engine/scheduler/reconcile/reconcile.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/disruption_budget.hpp"

namespace drover::control {
namespace {

bool overdraws_budget(const state::StateView& view, std::vector<state::AllocationPtr> updated) {
    const state::JobPtr job = updated.empty() ? nullptr : view.job(state::job_of(*updated.front()));
    if (!job) return false;
    state::DisruptionBudget budget{view, job, state::Disruption::update};
    budget.sort(updated);
    return !std::ranges::all_of(updated, [&](const auto& row) { return budget.take(row); });
}

bool was_halted(const state::DeploymentPtr& deployment, std::uint64_t planned_at) {
    return deployment && deployment->modify_index() > planned_at &&
           (deployment->status() == "paused" || deployment->status() == "failed");
}

}  // namespace

bool is_rollout_overtaken(const state::StateView& view, const schema::Plan& plan,
                          std::uint64_t planned_at) {
    std::set<std::string_view> stopped;
    for (const schema::NodeAllocations& node : plan.stops()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (one.desired_description() == scheduler::stopped_for_update)
                stopped.insert(one.id());
        }
    }
    std::vector<state::AllocationPtr> updated;
    for (const schema::NodeAllocations& node : plan.placements()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (one.previous_allocation().empty() || one.create_index() != 0) continue;
            const auto previous = view.allocation(state::to_uuid(one.previous_allocation()));
            if (!previous || previous->body.job_version() == one.job_version()) continue;
            if (was_halted(view.deployment(state::to_uuid(one.deployment_id())), planned_at))
                return true;
            // A duplicate gets another name, and the holder of its old name keeps serving.
            if (stopped.contains(one.previous_allocation()) && previous->body.name() == one.name())
                updated.push_back(previous);
        }
    }
    return overdraws_budget(view, std::move(updated));
}

}  // namespace drover::control
