#include "engine/control/evaluations/quota_check.hpp"

#include "engine/control/evaluations/removal_check.hpp"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/quotas/plan_ledger.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::control {
namespace {

void book_stops(state::PlanLedger& ledger, const state::StateView& view, const schema::Plan& plan) {
    for (const schema::NodeAllocations& node : plan.placements()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (client_status_of(one) != schema::ClientStatus::unknown) continue;
            if (const auto row = view.allocation(state::to_uuid(one.id())))
                ledger.mark_unknown(*row);
        }
    }
    for (const schema::NodeAllocations& node : plan.stops()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (const auto row = view.allocation(state::to_uuid(one.id())))
                ledger.stop(*row, client_status_of(one) == schema::ClientStatus::lost);
        }
    }
}

// The allocation has ended since the plan was made. With the new version's count, it could keep
// room again that it has freed meanwhile.
bool updates_ended(const state::StateView& view, const schema::Allocation& one) {
    const state::AllocationPtr stored = view.allocation(state::to_uuid(one.id()));
    return stored && stored->terminal() && stored->body.job_version() != one.job_version();
}

void book_placement(state::PlanLedger& ledger, const state::StateView& view,
                    const schema::Allocation& one) {
    const state::AllocationPtr stored = view.allocation(state::to_uuid(one.id()));
    const state::JobPtr job = planned_version(view, one);
    const schema::TaskGroup* const group = state::indexed_group(job, one.task_group());
    if (group == nullptr || (stored && stored->terminal())) return;
    const auto size = state::consumption_of(job, one.task_group(), one.allocated_resources());
    if (stored) return ledger.resize(*stored, *job, size);
    const auto role =
        state::role_of(*job, one.deployment_status().canary(), !one.surge_for().empty());
    ledger.place({job, *group, one.name(), state::to_uuid(one.node_id()), role, size}, nullptr);
}

void book_batch(state::PlanLedger& ledger, const state::StateView& view,
                const schema::PlacementBatch& batch) {
    const schema::Allocation& common = batch.common();
    const state::JobPtr job = planned_version(view, common);
    const schema::TaskGroup* const group = state::indexed_group(job, common.task_group());
    if (group == nullptr) return;
    const auto size = state::consumption_of(job, common.task_group(), common.allocated_resources());
    schema::for_each_placement(batch, [&](const schema::BatchedPlacement& one) {
        const std::string name = schema::numbered_name(common.name(), one.name_number);
        ledger.place(
            {job, *group, name, state::to_uuid(one.node_id), state::InstanceRole::holder, size},
            nullptr);
    });
}

const schema::Allocation* any_placement(const schema::Plan& plan) {
    for (const schema::NodeAllocations& node : plan.placements()) {
        if (!node.allocations().empty()) return &node.allocations(0);
    }
    return plan.placement_batches().empty() ? nullptr : &plan.placement_batches(0).common();
}

}  // namespace

bool exceeds_quota(const state::StateView& view, const schema::Plan& plan) {
    const schema::Allocation* const placed = any_placement(plan);
    if (placed == nullptr || view.tables().of<state::Quotas>().empty()) return false;
    state::PlanLedger ledger{view.tables(), {placed->namespace_(), placed->job_id()}};
    if (!ledger.is_limited()) return false;
    book_stops(ledger, view, plan);
    for (const schema::NodeAllocations& node : plan.placements()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (updates_ended(view, one)) return true;
            book_placement(ledger, view, one);
        }
    }
    for (const schema::PlacementBatch& batch : plan.placement_batches())
        book_batch(ledger, view, batch);
    return ledger.excess().has_value();
}

}  // namespace drover::control
