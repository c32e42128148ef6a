// See quota_gate.hpp.
#include "engine/scheduler/placement/quota_gate.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"

namespace drover::scheduler {
namespace {

state::Consumption consumption_with(const GroupShape& shape, const UnitOffer* units) {
    if (units == nullptr || !shape.asks_units())
        return state::consumption_of(shape.job, shape.name, shape.resources);
    schema::AllocatedResources resources = shape.resources;
    give_units(resources, shape.units, *units);
    return state::consumption_of(shape.job, shape.name, resources);
}

}  // namespace

void QuotaGate::release(const state::AllocationRow& row) {
    if (ledger_.is_limited() && released_.insert(row.id).second) ledger_.release(row);
}

bool QuotaGate::admits(const GroupShape& shape, const UnitOffer* units,
                       const state::AllocationRow* replaced) {
    if (!ledger_.is_limited()) return true;
    const auto excess =
        ledger_.excess(shape.job->node_pool(), consumption_with(shape, units), replaced);
    if (!excess) return true;
    SOMETIMES("scheduler.quota_exhausted");
    refusals_.try_emplace(shape.name, excess->text);
    std::int64_t& least = least_needs_.try_emplace(excess->limit, excess->need).first->second;
    least = std::min(least, excess->need);
    return false;
}

void QuotaGate::take(const GroupShape& shape, const UnitOffer& units) {
    if (ledger_.is_limited()) ledger_.add(shape.job->node_pool(), consumption_with(shape, &units));
}

std::string QuotaGate::refusal(const std::string& group) const {
    const auto found = refusals_.find(group);
    return found == refusals_.end() ? "" : found->second;
}

void QuotaGate::mark_blocked(schema::Evaluation& blocked) const {
    for (const auto& [limit, amount] : least_needs_) {
        blocked.set_quota_limit_reached(ledger_.name());
        schema::IntPair& need = *blocked.add_quota_needs();
        need.set_key(limit);
        need.set_value(amount);
    }
}

}  // namespace drover::scheduler
