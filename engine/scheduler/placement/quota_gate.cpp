#include "engine/scheduler/placement/quota_gate.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/pairs.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::scheduler {
namespace {

state::Consumption consumption_with(const GroupShape& shape, const UnitOffer* units) {
    if (units == nullptr || !shape.asks_units())
        return state::consumption_of(shape.job, shape.name, shape.resources);
    schema::AllocatedResources resources = shape.resources;
    give_units(resources, shape.units, *units);
    return state::consumption_of(shape.job, shape.name, resources);
}

state::NewAllocation allocation_for(const QuotaGate::Request& request,
                                    const state::Consumption& size) {
    const GroupShape& shape = request.shape;
    return {shape.job, *shape.group, request.name, request.node, request.role, size};
}

}  // namespace

void QuotaGate::stop(const Stop& stop) {
    if (ledger_.is_limited())
        ledger_.stop(*stop.allocation,
                     stop.client_status == stored_text(schema::ClientStatus::lost));
}

void QuotaGate::note(const Note& note) {
    if (ledger_.is_limited() && note.client_status == stored_text(schema::ClientStatus::unknown))
        ledger_.mark_unknown(*note.allocation);
}

bool QuotaGate::admits(const Request& request, const UnitOffer* units) {
    if (!ledger_.is_limited()) return true;
    const state::Consumption size = consumption_with(request.shape, units);
    const auto excess = ledger_.excess_with(allocation_for(request, size), request.replaced);
    if (!excess) return true;
    SOMETIMES("scheduler.quota_exhausted");
    refusals_.try_emplace(request.shape.name, excess->text);
    std::int64_t& least = least_needs_.try_emplace(excess->limit, excess->need).first->second;
    least = std::min(least, excess->need);
    return false;
}

void QuotaGate::take(const Request& request, const UnitOffer& units) {
    if (!ledger_.is_limited()) return;
    const state::Consumption size = consumption_with(request.shape, &units);
    ledger_.place(allocation_for(request, size), request.replaced);
}

std::string QuotaGate::refusal(const std::string& group) const {
    const auto found = refusals_.find(group);
    return found == refusals_.end() ? "" : found->second;
}

void QuotaGate::mark_blocked(schema::Evaluation& blocked) const {
    for (const auto& [limit, amount] : least_needs_) {
        blocked.set_quota_limit_reached(ledger_.name());
        schema::add_pair(*blocked.mutable_quota_needs(), limit, amount);
    }
}

}  // namespace drover::scheduler
