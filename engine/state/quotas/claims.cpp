#include "engine/state/quotas/claims.hpp"

#include <algorithm>
#include <charconv>

#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/overlap.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/borrowed_view.hpp"
#include "engine/state/disruptions/replacements.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/purged_job.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::state {
namespace {

// What the row alone says about the successor of a terminal allocation.
enum class Successor : std::uint8_t {
    unrelated,    // it has one already, or was stopped on purpose
    never,        // it has finished, or has no attempt left
    due,          // it was taken away
    rescheduled,  // it has failed, and has an attempt left
    by_revert,    // it has failed without one, but its deployment may revert the job
};

bool may_be_rescheduled_once_more(const AllocationRow& row) {
    const auto next = next_reschedule_from(row, fail_time_of(row));
    return next && next->eligible;
}

Successor successor_of(const AllocationRow& row) {
    using enum Successor;
    if (!row.body.next_allocation().empty() || is_surge(row)) return unrelated;
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr) return unrelated;
    const auto type = type_of(*row.job);
    if (runs_on_every_node(*row.job))
        return type == schema::JobType::system && row.desired_status == DesiredStatus::evict
                   ? due
                   : unrelated;
    const bool has_failed = row.client_status == ClientStatus::failed;
    const bool is_lost = row.client_status == ClientStatus::lost;
    if (!row.server_terminal()) {
        if (!has_failed) return type != schema::JobType::batch || is_lost ? due : never;
        if (may_be_rescheduled_once_more(row)) return rescheduled;
        return group->update().auto_revert() && !row.body.deployment_id().empty() ? by_revert
                                                                                  : never;
    }
    if (type != schema::JobType::batch ||
        !row.body.desired_transition().migrate_disable_placement())
        return is_missed(row) ? due : unrelated;
    // A drain has stopped this batch work, and its end decides whether it runs again.
    const bool runs_again = !row.client_terminal() ||
                            (is_lost && schema::replaces_unknown(*group)) ||
                            (has_failed && may_be_rescheduled_once_more(row));
    return runs_again ? due : never;
}

bool is_under_way(const StateView& view, const schema::Deployment& deployment) {
    return view.tables().derived.active_deployments.contains(
        {{deployment.namespace_(), deployment.job_id()}, to_uuid(deployment.id())});
}

bool has_reverted_job(const schema::Deployment& deployment) {
    return deployment.status_description().contains(rollback_mark);
}

// A failed deployment leaves the allocations as they are that have made it fail.
bool is_left_by_deployment(const StateView& view, const AllocationRow& row) {
    if (row.body.deployment_id().empty() || row.body.deployment_status().healthy()) return false;
    const DeploymentPtr own = view.deployment(to_uuid(row.body.deployment_id()));
    return !own || (status_of(*own) == schema::DeploymentStatus::failed && !has_reverted_job(*own));
}

// A revert replaces only what the deployment has placed, and not what it has updated in place.
bool awaits_revert(const StateView& view, const AllocationRow& row) {
    const DeploymentPtr own = view.deployment(to_uuid(row.body.deployment_id()));
    if (!own || own->create_index() > row.body.create_index() ||
        (!is_under_way(view, *own) && !has_reverted_job(*own)))
        return false;
    return std::ranges::none_of(view.deployments_of(job_of(row)), [&](const DeploymentPtr& later) {
        return later->create_index() > own->create_index() &&
               status_of(*later).is_any_of(schema::DeploymentStatus::failed,
                                           schema::DeploymentStatus::successful);
    });
}

std::int64_t desired_count(const JobPtr& job, std::string_view name) {
    const schema::TaskGroup* const group = indexed_group(job, name);
    return group == nullptr || job->stop() ? 0 : group->count();
}

// Returns the current count, or the lowest one to which a later version has reduced the group.
std::int64_t lowest_count_since(const StateView& view, const JobPtr& job,
                                const AllocationRow& row) {
    const std::string_view group = row.body.task_group(), name = row.body.name();
    std::int64_t lowest = desired_count(job, group), count = desired_count(row.job, group);
    std::int64_t index = 0;
    std::from_chars(name.data() + (name.rfind('[') + 1), name.data() + name.size(), index);
    // Its replacement may get a lower index, and then nothing shows that it was replaced.
    if (index >= count) lowest = std::min(lowest, count);
    std::uint64_t seen = row.job->version();
    for (const JobPtr& version : view.job_versions(job_of(row))) {
        if (version->version() <= seen) continue;
        if (version->version() > seen + 1) return 0;  // a dropped version may have stopped it
        const std::int64_t next = desired_count(version, group);
        // The same holds if a sibling's high index had left a lower one free.
        const bool is_after_stop =
            row.server_terminal() && version->job_modify_index() > row.body.alloc_modify_index();
        if (next < count || is_after_stop) lowest = std::min({lowest, count, next});
        count = next;
        seen = version->version();
    }
    return lowest;
}

bool awaits_canaries(const StateView& view, const schema::Job& job, const AllocationRow& canary) {
    const DeploymentPtr own = view.latest_deployment(key_of(job));
    if (!own || own->id() != canary.body.deployment_id() || !is_under_way(view, *own) ||
        own->job_version() != job.version())
        return false;
    const auto* const group = row_of_group(own->task_groups(), canary.body.task_group());
    return group != nullptr && group->desired_canaries() > 0 && !group->promoted();
}

// A new version may exclude the node. A node's events show that it was out of use in between.
bool returns_to_node(const StateView& view, const schema::Job& job, const AllocationRow& row) {
    const NodePtr node = view.node(row.node_id);
    return row.job->version() == job.version() && node && ready_for_placement(*node) &&
           (node->events().empty() ||
            node->events().rbegin()->create_index() <= row.body.alloc_modify_index());
}

}  // namespace

// The canary of a system job takes the place of the allocation on its node.
InstanceRole role_of(const schema::Job& job, bool is_canary, bool is_surge) {
    if (is_surge) return InstanceRole::surge;
    return is_canary && !runs_on_every_node(job) ? InstanceRole::canary : InstanceRole::holder;
}

InstanceRole role_of(const AllocationRow& row) {
    return role_of(*row.job,
                   row.body.has_deployment_status() && row.body.deployment_status().canary(),
                   is_surge(row));
}

bool starts_after_predecessors(const Tables& tables, const schema::TaskGroup& group,
                               InstanceRole role) {
    if (role != InstanceRole::holder) return false;
    const bool by_default = allows_overlap_by_default(borrowed_view(tables));
    return schema::waits_for_name(schema::name_use(group, false, {}, by_default), {});
}

bool is_unsettled(const AllocationRow& row) {
    if (!row.terminal()) return row.client_status == ClientStatus::unknown;
    return is_ending(row) || successor_of(row) >= Successor::due;
}

Vacancy vacancy_of(const Tables& tables, const JobPtr& job, const AllocationRow& row) {
    if (desired_count(job, row.body.task_group()) <= 0 || is_of_purged_job(row, *job)) return {};
    const Successor successor = successor_of(row);
    if (successor == Successor::unrelated) return {};
    if (successor == Successor::never) return {.is_final = true};
    const StateView view = borrowed_view(tables);
    if ((successor == Successor::rescheduled && is_left_by_deployment(view, row)) ||
        (successor == Successor::by_revert && !awaits_revert(view, row)))
        return {.is_final = true};
    if (type_of(*row.job) == schema::JobType::system)
        return {.due_below = returns_to_node(view, *job, row) ? 1 : 0};
    if (role_of(row) == InstanceRole::canary)
        return {.due_below = awaits_canaries(view, *job, row) ? 1 : 0};
    // The scheduler does not reschedule the failures of a batch job's earlier versions.
    const bool is_forgotten =
        type_of(*job) == schema::JobType::batch && row.job->version() < job->version();
    return {.due_below = lowest_count_since(view, job, row),
            .decided_at = row.body.alloc_modify_index(),
            .is_wanted = !row.server_terminal() && !is_forgotten};
}

bool is_due_by_revert(const StateView& view, const AllocationRow& row) {
    return row.terminal() && successor_of(row) == Successor::by_revert && awaits_revert(view, row);
}

}  // namespace drover::state
