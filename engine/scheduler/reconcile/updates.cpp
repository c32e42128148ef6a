// See updates.hpp.
#include "engine/scheduler/reconcile/updates.hpp"

#include <set>
#include <utility>

#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/quotas/claims.hpp"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {
namespace {

// Its client is told of that whatever its node would say today.
bool runs_for_another_time(const state::AllocationRow& row, const GroupShape& shape) {
    const auto* before = group_of(row);
    return before != nullptr && before->max_run_duration() != shape.group->max_run_duration();
}

// Only a placement can wait for room in a quota.
bool needs_more_quota(const state::StateView& view, const state::AllocationRow& row,
                      const GroupShape& shape, const schema::Allocation& told) {
    const auto* const quota = state::quota_of(view.tables(), shape.job->namespace_());
    if (quota == nullptr) return false;
    const std::string& pool = shape.job->node_pool();
    const auto before = state::consumption_of(row);
    const auto after = state::consumption_of(shape.job, shape.name, told.allocated_resources());
    if (before == after && pool == row.job->node_pool()) return false;
    const state::QuotaLedger ledger{view.tables(), quota, state::QuotaLedger::Scope::storage};
    return std::ranges::any_of(ledger.limits(), [&](const auto& limit) {
        return limit.share_of(pool, after) > limit.share_of(row.job->node_pool(), before);
    });
}

std::string scope_of(const DistinctProperty& property, std::string_view group) {
    return property.scope == Scope::job ? std::string{} : std::string{group};
}

}  // namespace

schema::Allocation told_of_version(const state::AllocationRow& row, const GroupShape& shape,
                                   const schema::Evaluation& evaluation, WallTime now) {
    schema::Allocation copy = row.body.unpack();
    copy.clear_job();
    copy.set_eval_id(evaluation.id());
    copy.set_job_version(shape.job->version());
    copy.set_job_create_index(shape.job->create_index());
    copy.set_modify_time(now.value());
    *copy.mutable_allocated_resources()->mutable_task_lifecycles() =
        shape.resources.task_lifecycles();
    return copy;
}

bool may_stay(const state::StateView& view, const state::AllocationRow& row,
              const GroupShape& shape, const schema::Allocation& told) {
    const auto node = view.node(row.node_id);
    if (node == nullptr || needs_more_quota(view, row, shape, told)) return false;
    std::optional<GroupShape> own;
    if (!shape.group->volumes().empty()) find_volumes(own.emplace(shape), view, row.body.name());
    const GroupShape& asked = own ? *own : shape;
    if (!class_objection(asked, *node).empty()) return false;
    if (!node_objection(asked, *node).empty()) return false;
    // What a task takes is never changed in place, but when it runs may be.
    return state::usage_of(told) == row.usage || misfit(view, *node, {}, {&told}).empty();
}

UpdateDecisions::UpdateDecisions(const state::StateView& view, const schema::Evaluation& evaluation,
                                 const std::vector<state::AllocationPtr>& allocations,
                                 const GroupShapes& shapes, WallTime now)
    : view_{view}, evaluation_{evaluation}, allocations_{allocations}, shapes_{shapes}, now_{now} {}

// Whether a version differs is asked once for each version and group, not for each allocation.
std::map<Uuid, Update> UpdateDecisions::decide() {
    std::map<Uuid, Update> updates;
    std::map<std::tuple<std::uint64_t, std::uint64_t, std::string>, bool> replaced;
    for (const auto& row : allocations_) {
        const auto shape = shapes_.find(row->body.task_group());
        if (shape == shapes_.end() || row->job == nullptr) continue;
        const auto& job = *shape->second.job;
        // Of batch work that has ended it still matters whether it was the same.
        if (row->server_terminal() && job.type() != "batch") continue;
        if (row->job->job_modify_index() == job.job_modify_index()) continue;
        const auto [at, added] =
            replaced.try_emplace({row->job->create_index(), row->job->version(), shape->first});
        if (added) at->second = needs_replacement(row->job, shape->second.job, shape->first);
        updates.emplace(row->id, decide(*row, at->second, shape->second));
    }
    return updates;
}

Update UpdateDecisions::decide(const state::AllocationRow& row, bool replaced,
                               const GroupShape& shape) {
    if (replaced) return Update::destructive;
    // A revert replaces what has failed also if the tasks are the same: its room is kept for that.
    if (row.terminal())
        return state::is_due_by_revert(view_, row) ? Update::destructive : Update::none;
    const auto node = view_.node(row.node_id);
    if (node == nullptr || !in_reach(*shape.job, *node)) return Update::destructive;
    const auto told = told_of_version(row, shape, evaluation_, now_);
    if (runs_for_another_time(row, shape) && state::usage_of(told) == row.usage &&
        !needs_more_quota(view_, row, shape, told)) {
        return Update::in_place;
    }
    if (shares_host(row, shape) || shares_property(row, shape)) return Update::destructive;
    return may_stay(view_, row, shape, told) ? Update::in_place : Update::destructive;
}

bool UpdateDecisions::shares_host(const state::AllocationRow& row, const GroupShape& shape) const {
    if (!shape.distinct_hosts_in_job && !shape.distinct_hosts_in_group) return false;
    for (const auto& other : view_.allocations_on(row.node_id)) {
        if (other->terminal() || other->id == row.id) continue;
        if (state::job_of(*other) != state::job_of(row)) continue;
        if (shape.distinct_hosts_in_job || other->body.task_group() == shape.name) return true;
    }
    return false;
}

// The others alone are as many as may be where its node is.
bool UpdateDecisions::shares_property(const state::AllocationRow& row, const GroupShape& shape) {
    if (shape.distinct_properties.empty()) return false;
    if (!properties_) count_properties();
    const auto node = view_.node(row.node_id);
    for (const auto& property : shape.distinct_properties) {
        const auto value = resolve_target(property.target, *node);
        if (!value) return true;
        const Property key{scope_of(property, shape.name), property.target, *value};
        if ((*properties_)[key] - 1 >= property.allowed) return true;
    }
    return false;
}

void UpdateDecisions::count_properties() {
    std::set<std::pair<std::string, std::string>> targets;  // with the group that they are about
    for (const auto& [name, shape] : shapes_) {
        for (const auto& property : shape.distinct_properties) {
            targets.emplace(scope_of(property, name), property.target);
        }
    }
    auto& counts = properties_.emplace();
    for (const auto& row : allocations_) {
        const auto node = row->terminal() ? nullptr : view_.node(row->node_id);
        if (node == nullptr) continue;
        for (const auto& [group, target] : targets) {
            if (!group.empty() && group != row->body.task_group()) continue;
            if (const auto value = resolve_target(target, *node)) ++counts[{group, target, *value}];
        }
    }
}

}  // namespace drover::scheduler
