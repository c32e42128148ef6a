// See quota_check.hpp.
#include "engine/control/evaluations/quota_check.hpp"

#include "engine/control/evaluations/removal_check.hpp"
#include "engine/state/quotas/ledger.hpp"

namespace drover::control {

bool exceeds_quota(const state::StateView& view, const schema::Plan& plan) {
    if (view.tables().of<state::Quotas>().empty()) return false;
    std::vector<std::pair<const schema::Allocation*, int>> placed;  // and how many are like it
    for (const schema::NodeAllocations& node : plan.placements()) {
        for (const schema::Allocation& one : node.allocations()) placed.emplace_back(&one, 1);
    }
    for (const schema::PlacementBatch& batch : plan.placement_batches())
        placed.emplace_back(&batch.common(), batch.name_numbers_size());
    if (placed.empty()) return false;

    state::QuotaLedger ledger{view.tables(),
                              state::quota_of(view.tables(), placed.front().first->namespace_())};
    if (!ledger.is_limited()) return false;
    for (const schema::NodeAllocations& node : plan.stops()) {
        for (const schema::Allocation& one : node.allocations()) {
            if (const auto row = view.allocation(state::to_uuid(one.id()))) ledger.release(*row);
        }
    }
    for (const auto& [one, count] : placed) {
        const state::AllocationPtr stored = view.allocation(state::to_uuid(one->id()));
        const state::JobPtr job = planned_version(view, *one);
        if (!job || (stored && stored->terminal())) continue;
        if (stored) ledger.release(*stored);
        ledger.add(job->node_pool(),
                   state::consumption_of(job, one->task_group(), one->allocated_resources()),
                   count);
    }
    return ledger.excess().has_value();
}

}  // namespace drover::control
