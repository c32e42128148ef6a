#include "engine/scheduler/rebalance/movable.hpp"

#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/quotas/claims.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::scheduler {
namespace {

bool starts_before_stop(const state::AllocationRow& row) {
    return state::surge_limit(row.job, row, state::Disruption::drain) > 0;
}

bool is_only_instance(const state::StateView& view, const state::AllocationRow& row) {
    for (const state::AllocationPtr& other : view.allocations_of(state::job_of(row))) {
        if (other->id != row.id && other->body.task_group() == row.body.task_group() &&
            state::is_worth_keeping(*other) && !state::is_away(view.tables(), other->node_id))
            return false;
    }
    return true;
}

}  // namespace

const char* reason_to_stay(const state::StateView& view, const state::AllocationRow& row) {
    const schema::TaskGroup* const group = state::indexed_group(row.job, row.body.task_group());
    if (type_of(*row.job) != schema::JobType::service || group == nullptr)
        return "the job is no service";
    const schema::MigrateStrategy& migrate = group->migrate();
    if (migrate.has_rebalance() && !migrate.rebalance())
        return "the group has migrate.rebalance = false";
    if (migrate.max_parallel() == 0 && migrate.max_surge() == 0)
        return "the group has migrate.max_parallel = 0";
    if (!group->volumes().empty() || group->ephemeral_disk().sticky() ||
        group->ephemeral_disk().migrate() || schema::runs_csi_plugin(*group))
        return "the group has volumes or local data";
    const state::JobKey key = state::job_of(row);
    const state::JobPtr job = view.job(key);
    if (!job || job->job_modify_index() != row.job->job_modify_index() ||
        !state::owned(view.tables().derived.active_deployments, key).empty())
        return "the job's rollout is not complete";
    const state::NodePtr node = view.node(row.node_id);
    if (!node || status_of(*node) != schema::NodeStatus::ready || node->has_drain_strategy())
        return "the node is down or draining";
    if (!state::is_worth_keeping(row) || state::is_surge(row) ||
        row.body.deployment_status().canary())
        return "the allocation is not in service";
    return nullptr;
}

schema::Move new_move(const state::StateView& view, const state::AllocationRow& row,
                      const schema::Node& target, const std::string& gain) {
    schema::Move move;
    move.set_id(row.id.raw());
    move.set_namespace_(row.job->namespace_());
    move.set_job_id(row.job->id());
    move.set_name(std::string{row.body.name()});
    move.set_from_node_id(row.node_id.raw());
    move.set_from_node(std::string{row.body.node_name()});
    move.set_to_node_id(target.id());
    move.set_to_node(target.name());
    move.set_gain(gain);
    if (!starts_before_stop(row) && is_only_instance(view, row))
        move.set_warning(
            "takes the only instance down until its replacement runs; migrate.max_surge avoids "
            "that");
    return move;
}

state::QuotaLedger* MoveQuotas::ledger_for(const state::AllocationRow& row) {
    const state::Tables& tables = view_.tables();
    const schema::QuotaSpec* const quota = state::quota_of(tables, row.job->namespace_());
    const schema::TaskGroup* const group = state::indexed_group(row.job, row.body.task_group());
    if (quota == nullptr || group == nullptr) return nullptr;
    const auto role = state::role_of(*row.job, false, starts_before_stop(row));
    if (state::starts_after_predecessors(tables, *group, role)) return nullptr;
    return &ledgers_.try_emplace(quota->name(), tables, quota).first->second;
}

std::string MoveQuotas::obstacle(const state::AllocationRow& row) {
    const state::QuotaLedger* const ledger = ledger_for(row);
    const auto excess = ledger != nullptr ? ledger->excess(ledger->shares_of(row)) : std::nullopt;
    if (!excess) return {};
    return "the quota " + ledger->name() +
           " has no room to start a replacement first: " + excess->text;
}

void MoveQuotas::reserve(const state::AllocationRow& row) {
    if (state::QuotaLedger* const ledger = ledger_for(row)) ledger->add(ledger->shares_of(row));
}

}  // namespace drover::scheduler
