// See budget_causes.hpp.
#include "engine/views/budget_causes.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "engine/schema/node.pb.h"
#include "engine/state/disruptions/budget_waits.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/disruptions/surge.hpp"

namespace drover::views {
namespace {

const char* condition_of(const state::AllocationRow& user) {
    if (user.terminal()) return " has no replacement yet";
    if (user.body.desired_transition().migrate()) return " is migrating";
    return state::holds_restart_slot(user) ? " is restarting" : " is not healthy yet";
}

Cause budget_cause(Cause::Kind kind, const std::string& waiter, const state::AllocationRow& user) {
    Cause cause =
        make_cause(Cause::WAITING, kind,
                   waiter + " waits for the disruption budget: " + std::string{user.body.name()} +
                       condition_of(user));
    cause.set_group(std::string{user.body.task_group()});
    cause.set_allocation_id(user.id.raw());
    return cause;
}

// Returns one user of the budget for each group in which one of `rows` has to wait.
std::vector<state::AllocationPtr> awaited_users(
    const state::StateView& view, const state::JobPtr& job, state::Disruption kind,
    const std::vector<const state::AllocationRow*>& rows) {
    if (rows.empty()) return {};
    const state::DisruptionBudget budget{view, job, kind};
    std::set<std::string_view> groups;
    std::vector<state::AllocationPtr> users;
    for (const auto* const row : rows) {
        if (budget.allows(*row) || !groups.insert(row->body.task_group()).second) continue;
        if (auto user = budget.user(row->body.task_group())) users.push_back(std::move(user));
    }
    return users;
}

Cause surge_cause(const state::AllocationRow& surge) {
    const schema::AllocDeploymentStatus health = surge.body.deployment_status();
    const bool is_broken = surge.terminal() || (health.has_healthy() && !health.healthy());
    Cause cause =
        is_broken ? make_cause(Cause::WAITING, Cause::STOPPING,
                               "keeps " + std::string{surge.body.name()} +
                                   " running, because its replacement " +
                                   (surge.terminal() ? "has failed" : "is unhealthy"))
                  : make_cause(Cause::UPDATING, Cause::STOPPING,
                               "keeps the old allocation running until its replacement is healthy");
    cause.set_group(std::string{surge.body.task_group()});
    cause.set_allocation_id(surge.id.raw());
    cause.set_allocations(1);
    return cause;
}

}  // namespace

void add_budget_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                       std::span<const state::AllocationRow* const> rows) {
    const bool is_service = job->type() == "service";
    if (!is_service && job->type() != "system") return;
    std::vector<const state::AllocationRow*> draining, restarting;
    for (const auto* const row : rows) {
        if (state::is_surge(*row) && !row->server_terminal()) causes.add(surge_cause(*row));
        if (row->terminal()) continue;
        if (row->body.restart_wish() != 0) restarting.push_back(row);
        if (is_service && state::is_on_draining_node(view, *row) &&
            !state::moves_by_surge(view, job, *row))
            draining.push_back(row);
    }
    for (const auto& user : awaited_users(view, job, state::Disruption::drain, draining))
        causes.add(budget_cause(Cause::STOPPING, "a drain", *user));
    for (const auto& user : awaited_users(view, job, state::Disruption::restart, restarting)) {
        // A restart that waits for its own previous step is ordinary progress.
        if (user->terminal() || !state::holds_restart_slot(*user))
            causes.add(budget_cause(Cause::RESTART, "the rolling restart", *user));
    }
    if (const auto deployment = view.latest_deployment(state::key_of(*job))) {
        for (const auto& user : state::update_waits(view, job, *deployment).users)
            causes.add(budget_cause(Cause::DEPLOYMENT, "the deployment", *user));
    }
}

}  // namespace drover::views
