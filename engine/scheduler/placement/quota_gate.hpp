// Keeps the placements of one plan within the quota of the job's namespace, and explains refusals.
#pragma once

#include <map>
#include <set>
#include <string>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

class QuotaGate {
public:
    QuotaGate(const state::StateView& view, const std::string& namespace_)
        : ledger_{view.tables(), state::quota_of(view.tables(), namespace_)} {}

    // The plan stops this allocation.
    void release(const state::AllocationRow& row);
    // `replaced` stops if the placement is made, and may be null. `units` is null until a node is
    // chosen, so a group with cores or devices must ask again then.
    [[nodiscard]] bool admits(const GroupShape& shape, const UnitOffer* units,
                              const state::AllocationRow* replaced);
    void take(const GroupShape& shape, const UnitOffer& units);

    // Returns why the group's first refused placement was refused, or an empty string.
    [[nodiscard]] std::string refusal(const std::string& group) const;
    // Writes what the evaluation waits for.
    void mark_blocked(schema::Evaluation& blocked) const;

private:
    state::QuotaLedger ledger_;
    std::set<Uuid> released_;
    std::map<std::string, std::string> refusals_;      // by group
    std::map<std::string, std::int64_t> least_needs_;  // by limit
};

}  // namespace drover::scheduler
