// See plan_check.hpp.
#include "engine/control/evaluations/plan_check.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/evaluations/quota_check.hpp"
#include "engine/control/evaluations/removal_check.hpp"
#include "engine/control/evaluations/rollout_check.hpp"
#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/report_order.hpp"

namespace drover::control {
namespace {

using Groups = google::protobuf::RepeatedPtrField<schema::NodeAllocations>;

void drop_nodes(Groups& groups, const std::set<Uuid>& refused) {
    Groups kept;
    for (schema::NodeAllocations& group : groups) {
        if (!refused.contains(state::to_uuid(group.node_id()))) kept.Add(std::move(group));
    }
    groups.Swap(&kept);
}

// An allocation on a refused node keeps running if its replacement was to come to a refused node
// too. If the replacement comes to another node, the allocation is stopped: else both would hold
// its name.
void drop_stops(schema::Plan& plan, const std::set<Uuid>& refused) {
    std::set<std::string> awaited;
    for (const auto& group : plan.placements()) {
        if (!refused.contains(state::to_uuid(group.node_id()))) continue;
        for (const auto& one : group.allocations()) awaited.insert(one.previous_allocation());
    }
    for (auto& group : *plan.mutable_stops()) {
        if (!refused.contains(state::to_uuid(group.node_id()))) continue;
        google::protobuf::RepeatedPtrField<schema::Allocation> kept;
        for (auto& one : *group.mutable_allocations()) {
            if (!awaited.contains(one.id())) kept.Add(std::move(one));
        }
        group.mutable_allocations()->Swap(&kept);
    }
}

void drop_batched(schema::Plan& plan, const std::set<Uuid>& refused) {
    google::protobuf::RepeatedPtrField<schema::PlacementBatch> kept;
    for (const schema::PlacementBatch& batch : plan.placement_batches()) {
        auto rest = schema::without_nodes(
            batch, [&](std::string_view node) { return refused.contains(state::to_uuid(node)); });
        if (!rest.nodes().empty()) kept.Add(std::move(rest));
    }
    plan.mutable_placement_batches()->Swap(&kept);
}

// Whether this batch allocation, or one that it has replaced, has completed since `planned_at`.
bool has_finished_since(const state::StateView& view, const std::string& id,
                        std::uint64_t planned_at) {
    std::set<Uuid> seen;
    for (auto row = id.empty() ? nullptr : view.allocation(state::to_uuid(id));
         row && row->job->type() == "batch" && seen.insert(row->id).second;
         row = view.allocation(state::to_uuid(row->body.previous_allocation()))) {
        if (row->body.modify_index() > planned_at &&
            row->client_status == state::ClientStatus::complete && !row->server_terminal())
            return true;
    }
    return false;
}

// Takes batch allocations that have completed since the scheduler saw them out of the plan: it
// would run their work again. Returns whether there were any.
bool leave_finished_work(const state::StateView& view, schema::Plan& plan,
                         std::uint64_t planned_at) {
    const auto is_news = [&](const std::string& id) {
        return has_finished_since(view, id, planned_at);
    };
    bool any = false;
    const auto keep = [&](Groups& groups, auto&& leaves) {
        for (schema::NodeAllocations& group : groups) {
            google::protobuf::RepeatedPtrField<schema::Allocation> kept;
            for (schema::Allocation& allocation : *group.mutable_allocations()) {
                if (leaves(allocation)) {
                    SOMETIMES("control.work_finished_during_plan");
                    any = true;
                } else {
                    kept.Add(std::move(allocation));
                }
            }
            group.mutable_allocations()->Swap(&kept);
        }
    };
    keep(*plan.mutable_placements(),
         [&](const auto& one) { return is_news(one.previous_allocation()); });
    keep(*plan.mutable_stops(), [&](const auto& one) { return is_news(one.id()); });
    return any;
}

// The node may have reported an end since the plan marked the allocation lost or unknown. Below
// report_order_level, `apply` would overwrite that end.
void keep_final_statuses(const state::StateView& view, Groups& groups) {
    for (schema::NodeAllocations& group : groups) {
        for (schema::Allocation& one : *group.mutable_allocations()) {
            if (one.client_status() != "lost" && one.client_status() != "unknown") continue;
            const state::AllocationPtr row = view.allocation(state::to_uuid(one.id()));
            if (!row || !state::has_final_status(*row)) continue;
            one.clear_client_status();
            one.clear_alloc_states();
            for (const auto& change : row->body.alloc_states()) *one.add_alloc_states() = change;
        }
    }
}

// A plan writes an updated allocation whole. That must not undo an order to stop or to move, a
// health verdict or a promotion that came while the plan was computed.
void keep_newer_decisions(const state::StateView& view, schema::Plan& plan) {
    for (schema::NodeAllocations& group : *plan.mutable_placements()) {
        for (schema::Allocation& one : *group.mutable_allocations()) {
            const state::AllocationPtr row = view.allocation(state::to_uuid(one.id()));
            if (!row || row->body.modify_index() == one.modify_index()) continue;
            const schema::Allocation stored = row->body.unpack();
            if (stored.has_desired_transition())
                *one.mutable_desired_transition() = stored.desired_transition();
            if (stored.has_deployment_status() && stored.deployment_id() == one.deployment_id())
                *one.mutable_deployment_status() = stored.deployment_status();
        }
    }
}

void drop_ended_preemptions(const state::StateView& view, schema::Plan& plan) {
    for (auto& group : *plan.mutable_preemptions()) {
        google::protobuf::RepeatedPtrField<schema::Allocation> kept;
        for (auto& allocation : *group.mutable_allocations()) {
            const state::AllocationPtr row = view.allocation(state::to_uuid(allocation.id()));
            if (row && !row->terminal()) kept.Add(std::move(allocation));
        }
        group.mutable_allocations()->Swap(&kept);
    }
}

// A plan that moves the numbers of a deployment has no say in its status: an operator or the leader
// may have changed that since the plan was made. What has ended or was purged stays so.
void keep_status(const state::StateView& view, schema::Plan& plan) {
    if (!plan.has_deployment()) return;
    const auto stored = view.deployment(state::to_uuid(plan.deployment().id()));
    if (!stored && plan.deployment().create_index() == 0) return;
    if (!stored || !schema::is_active(*stored)) return plan.clear_deployment();
    plan.mutable_deployment()->set_status(stored->status());
    plan.mutable_deployment()->set_status_description(stored->status_description());
}

std::optional<Uuid> first_node_with_new_work(const state::StateView& view,
                                             const schema::Plan& plan) {
    for (const schema::PlacementBatch& batch : plan.placement_batches()) {
        if (!batch.nodes().empty()) return state::to_uuid(batch.nodes(0).id());
    }
    for (const schema::NodeAllocations& group : plan.placements()) {
        for (const schema::Allocation& one : group.allocations()) {
            if (!view.allocation(state::to_uuid(one.id()))) return state::to_uuid(group.node_id());
        }
    }
    return std::nullopt;
}

bool no_allocations(const Groups& groups) {
    return std::all_of(groups.begin(), groups.end(),
                       [](const auto& group) { return group.allocations().empty(); });
}

}  // namespace

CheckedPlan check_plan(const state::StateView& view, schema::Plan plan, std::uint64_t planned_at) {
    CheckedPlan checked;
    if (refers_to_removed(view, plan) ||
        (!changes_nothing(plan) && is_forced(FaultSite::plan_overtaken))) {
        checked.overtaken = true;
        return checked;
    }
    if (is_rollout_overtaken(view, plan, planned_at)) {
        SOMETIMES("control.rollout_step_overtaken");
        checked.overtaken = true;
        return checked;
    }
    checked.overtaken = leave_finished_work(view, plan, planned_at);
    std::set<Uuid> refused;
    for (auto& [node, reason] : scheduler::refusals(view, plan)) {
        refused.insert(node);
        checked.refusals.push_back({node, std::move(reason)});
    }
    if (refused.empty() && !changes_nothing(plan) && is_forced(FaultSite::plan_rejected)) {
        if (const auto node = first_node_with_new_work(view, plan)) {
            refused.insert(*node);
            checked.refusals.push_back({*node, "node is not eligible"});
        }
    }
    if ((checked.overtaken || !refused.empty()) && plan.all_at_once()) {
        plan.clear_stops();
        plan.clear_placements();
        plan.clear_placement_batches();
        plan.clear_preemptions();
        plan.clear_deployment();
        plan.clear_deployment_updates();
    } else if (!refused.empty()) {
        SOMETIMES("control.plan_refused_by_node");
        drop_stops(plan, refused);
        drop_nodes(*plan.mutable_placements(), refused);
        drop_nodes(*plan.mutable_preemptions(), refused);
        drop_batched(plan, refused);
    }
    if (exceeds_quota(view, plan)) {
        SOMETIMES("control.quota_used_during_plan");
        checked.overtaken = true;
        return checked;
    }
    drop_ended_preemptions(view, plan);
    keep_final_statuses(view, *plan.mutable_stops());
    keep_final_statuses(view, *plan.mutable_placements());
    keep_newer_decisions(view, plan);
    keep_status(view, plan);
    checked.plan = std::move(plan);
    return checked;
}

bool changes_nothing(const schema::Plan& plan) {
    return no_allocations(plan.stops()) && no_allocations(plan.placements()) &&
           plan.placement_batches().empty() && !plan.has_deployment() &&
           plan.deployment_updates().empty() && plan.takeovers().empty();
}

}  // namespace drover::control
