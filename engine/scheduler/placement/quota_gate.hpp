// Keeps the placements of one plan within the quota of the job's namespace, and explains refusals.
#pragma once

#include <map>
#include <string>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/reconcile/reconcile.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/quotas/plan_ledger.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

class QuotaGate {
public:
    struct Request {
        const GroupShape& shape;
        std::string_view name;
        Uuid node;  // only a system job needs it
        state::InstanceRole role{};
        const state::AllocationRow* replaced{};  // it stops if the placement is made
    };

    QuotaGate(const state::StateView& view, const state::JobKey& job)
        : ledger_{view.tables(), job} {}

    // The plan makes these changes before its first placement.
    void stop(const Stop& stop);
    void note(const Note& note);

    // `units` is null until a node is chosen, so a group with cores or devices must ask again then.
    [[nodiscard]] bool admits(const Request& request, const UnitOffer* units);
    void take(const Request& request, const UnitOffer& units);

    // Returns why the group's first refused placement was refused, or an empty string.
    [[nodiscard]] std::string refusal(const std::string& group) const;
    // Writes what the evaluation waits for.
    void mark_blocked(schema::Evaluation& blocked) const;

private:
    state::PlanLedger ledger_;
    std::map<std::string, std::string> refusals_;      // by group
    std::map<std::string, std::int64_t> least_needs_;  // by limit
};

}  // namespace drover::scheduler
