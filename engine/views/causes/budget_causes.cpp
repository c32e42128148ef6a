#include "engine/views/causes/budget_causes.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/rebalance.pb.h"
#include "engine/state/disruptions/budget_waits.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/waits/wait.hpp"

namespace drover::views {
namespace {

using AllocationRows = std::vector<const state::AllocationRow*>;

const char* condition_of(const state::AllocationRow& user) {
    if (user.client_status == state::ClientStatus::failed)
        return " has failed, and has no replacement yet";
    if (user.terminal()) return " has no replacement yet";
    if (user.client_status == state::ClientStatus::unknown) return " is on a disconnected node";
    if (user.body.desired_transition().migrate()) return " is migrating";
    if (state::holds_restart_slot(user)) return " is restarting";
    return user.body.deployment_status().healthy() ? " does not serve" : " is not healthy yet";
}

// `user` is null if only instances that were never placed use the budget.
std::string budget_reason(const state::AllocationRow* user) {
    return "waits for the disruption budget: " +
           (user != nullptr ? std::string{user->body.name()} + condition_of(*user)
                            : "an instance is not placed");
}

Cause budget_cause(Cause::Kind kind, const std::string& waiter, const state::AllocationRow* user,
                   Wait wait) {
    Cause cause = make_cause(Cause::WAITING, kind, waiter + " " + wait.reason());
    cause.set_group(wait.group());
    cause.set_allocation_id(user != nullptr ? user->id.raw() : wait.allocation_id());
    *cause.mutable_wait() = std::move(wait);
    return cause;
}

Wait turn_wait(const state::AllocationRow& row, const char* disruption, std::string reason,
               std::int64_t since) {
    return allocation_wait(row, {.kind = WaitKind::budget,
                                 .reason = std::move(reason),
                                 .remedy = remedies::replace(row, "replaces it without the budget"),
                                 .since = WallTime{since},
                                 .subject = disruption + (" of " + std::string{row.body.name()})});
}

Wait drain_wait(const state::StateView& view, const state::AllocationRow& row, std::string reason) {
    const state::NodePtr node = view.node(row.node_id);
    return allocation_wait(row, {.kind = WaitKind::drain,
                                 .reason = std::move(reason),
                                 .remedy = remedies::force_drain(row.node_id),
                                 .since = WallTime{node->drain_strategy().started_at()},
                                 .until = WallTime{node->drain_strategy().force_deadline()},
                                 .subject = "the drain of node " + node->name()});
}

// Adds one wait for each node and group.
void add_drain_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                      const AllocationRows& rows) {
    if (rows.empty()) return;
    const state::DisruptionBudget budget{view, job, state::Disruption::drain};
    std::set<std::pair<Uuid, std::string_view>> seen;
    for (const auto* const row : rows) {
        const schema::TaskGroup* const group = state::indexed_group(job, row->body.task_group());
        if (group == nullptr || schema::runs_csi_plugin(*group)) continue;
        const bool is_paced =
            type_of(*job) == schema::JobType::service && group->migrate().max_parallel() > 0;
        if ((is_paced && budget.allows(*row)) || !seen.emplace(row->node_id, group->name()).second)
            continue;
        const std::string name{row->body.name()};
        if (type_of(*job) == schema::JobType::batch) {
            causes.add_wait(drain_wait(view, *row, "waits for " + name + " to finish"));
            continue;
        }
        const state::AllocationPtr user = is_paced ? budget.user(group->name()) : nullptr;
        const std::string reason =
            is_paced ? budget_reason(user.get())
                     : "waits for its deadline, because migrate.max_parallel of " + name + " is 0";
        causes.add(
            budget_cause(Cause::STOPPING, "a drain", user.get(), drain_wait(view, *row, reason)));
    }
}

void add_restart_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                        const AllocationRows& rows) {
    if (rows.empty()) return;
    const state::DisruptionBudget budget{view, job, state::Disruption::restart};
    std::set<std::string_view> groups;
    for (const auto* const row : rows) {
        if (budget.allows(*row) || !groups.insert(row->body.task_group()).second) continue;
        const state::AllocationPtr user = budget.user(row->body.task_group());
        if (!user) continue;
        Wait wait = turn_wait(*row, "the restart", budget_reason(user.get()),
                              static_cast<std::int64_t>(row->body.restart_wish()));
        // A restart that waits for its own previous step is ordinary progress.
        if (!user->terminal() && state::holds_restart_slot(*user)) {
            causes.add_wait(std::move(wait));
        } else {
            causes.add(budget_cause(Cause::RESTART, "the rolling restart", user.get(), wait));
        }
    }
}

void add_update_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job) {
    const state::DeploymentPtr deployment = view.latest_deployment(state::key_of(*job));
    if (!deployment) return;
    const state::UpdateWaits waits = state::update_waits(view, job, *deployment);
    for (std::size_t i = 0; i < waits.users.size(); ++i) {
        const state::AllocationRow* const user = waits.users[i].get();
        causes.add(budget_cause(Cause::DEPLOYMENT, "the deployment", user,
                                turn_wait(*waits.waiters[i], "the update", budget_reason(user),
                                          deployment->modify_time())));
    }
}

Cause surge_cause(const state::StateView& view, const state::AllocationRow& surge) {
    const bool is_broken = surge.terminal() || state::is_unhealthy_surge(surge);
    const char* const condition = surge.terminal() ? "has failed" : "is unhealthy";
    Cause cause =
        is_broken ? make_cause(Cause::WAITING, Cause::STOPPING,
                               "keeps " + std::string{surge.body.name()} +
                                   " running, because its replacement " + condition)
                  : make_cause(Cause::UPDATING, Cause::STOPPING,
                               "keeps the old allocation running until its replacement is healthy");
    cause.set_group(std::string{surge.body.task_group()});
    cause.set_allocation_id(surge.id.raw());
    cause.set_allocations(1);
    const state::AllocationPtr old = view.allocation(state::to_uuid(surge.body.surge_for()));
    if (!old || old->terminal()) return cause;
    const state::NodePtr node = view.node(old->node_id);
    *cause.mutable_wait() = allocation_wait(
        *old, {.kind = WaitKind::surge,
               .reason = is_broken ? "waits for another replacement, because the last one " +
                                         std::string{condition}
                                   : "waits for its replacement to be healthy",
               .remedy = remedies::replace(*old, "stops it before a replacement is healthy"),
               .since = WallTime{surge.body.create_time()},
               .until = WallTime{node ? node->drain_strategy().force_deadline() : 0},
               .subject = "the stop of " + std::string{old->body.name()},
               .holder_node = surge.node_id});
    return cause;
}

// These waits have no cause of their own: the rebalance's status or the failed placement says why.
void add_move_waits(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                    std::span<const state::AllocationRow* const> rows) {
    std::set<Uuid> surged;
    for (const auto* const row : rows) {
        if (state::is_surge(*row) && !row->server_terminal())
            surged.insert(state::to_uuid(row->body.surge_for()));
    }
    for (const auto* const row : rows) {
        if (row->terminal() || surged.contains(row->id)) continue;
        const auto move = view.find<state::Moves>(row->id);
        if (move && status_of(*move) == schema::MoveStatus::pending &&
            !move->status_description().empty())
            causes.add_wait(turn_wait(*row, "the move", move->status_description(), 0));
        if (state::is_on_draining_node(view, *row) && state::moves_by_surge(view, job, *row))
            causes.add_wait(drain_wait(
                view, *row, "waits for a replacement of " + std::string{row->body.name()}));
    }
}

}  // namespace

void add_budget_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                       std::span<const state::AllocationRow* const> rows) {
    if (type_of(*job) == schema::JobType::sysbatch ||
        (type_of(*job) == schema::JobType::batch && !causes.keeps_waits()))
        return;
    AllocationRows draining, restarting;
    for (const auto* const row : rows) {
        if (state::is_surge(*row) && !row->server_terminal()) causes.add(surge_cause(view, *row));
        if (row->terminal()) continue;
        if (row->body.restart_wish() != 0) restarting.push_back(row);
        if (type_of(*job) != schema::JobType::system && state::is_on_draining_node(view, *row) &&
            !row->body.desired_transition().migrate() && !state::moves_by_surge(view, job, *row))
            draining.push_back(row);
    }
    add_drain_causes(causes, view, job, draining);
    add_restart_causes(causes, view, job, restarting);
    add_update_causes(causes, view, job);
    if (causes.keeps_waits()) add_move_waits(causes, view, job, rows);
}

}  // namespace drover::views
