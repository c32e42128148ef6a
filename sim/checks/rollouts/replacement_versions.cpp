#include "sim/checks/rollouts/replacement_versions.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Returns the state of the current version's deployment, or an empty string if it has none.
std::string rollout_status(const JobSnapshot& snapshot, std::string_view group) {
    const state::DeploymentPtr& deployment = snapshot.deployment;
    if (!deployment || deployment->job_version() != snapshot.job->version() ||
        deployment->job_create_index() != snapshot.job->create_index())
        return {};
    const bool has_canaries = std::ranges::any_of(deployment->task_groups(), [&](const auto& one) {
        return one.group() == group && one.desired_canaries() > 0 && !one.promoted();
    });
    if (deployment->status_description().ends_with("the rollout goes on when there is room"))
        return "out of room";
    return deployment->status() == "running" && has_canaries ? "not promoted"
                                                             : deployment->status();
}

bool has_tasks_of(const state::AllocationRow& row, const schema::Job& version) {
    return model::has_same_tasks(*row.job, version, row.body.task_group());
}

// Whether the replacement has the tasks of its predecessor, or of a later, successful rollout.
bool has_proven_tasks(const JobChange& change, const state::AllocationRow& row,
                      const state::AllocationRow& previous) {
    for (const state::JobPtr& version : change.view.job_versions(state::job_of(row))) {
        const schema::TaskGroup* const group = group_named(*version, row.body.task_group());
        if (group != nullptr && version->stable() && version->version() > previous.job->version() &&
            has_tasks_of(row, *version))
            return true;
    }
    return has_tasks_of(row, *previous.job);
}

bool was_stopped_or_stable_since(const JobChange& change, const state::AllocationRow& row) {
    std::uint64_t newest = 0;
    for (const state::JobPtr& version : change.view.job_versions(state::job_of(row))) {
        if (version->stop() || version->stable()) newest = version->version();
    }
    return newest > row.job->version();
}

// Counts the deployment's allocations that awaited their health both before and after the change.
std::int64_t steps_under_way(const JobChange& change, std::string_view group) {
    return std::ranges::count_if(change.after.rows, [&](const auto& row) {
        const auto* const before = change.before.find(row->id);
        const auto health = row->body.deployment_status();
        return before != nullptr && !row->terminal() && row->body.task_group() == group &&
               before->body.deployment_id() == change.after.deployment->id() &&
               !health.has_healthy() && !health.canary() && before->body.surge_for().empty() &&
               row->body.alloc_states().empty();
    });
}

}  // namespace

void check_replacement_versions(World& world, const JobChange& change) {
    const schema::Job& job = *change.after.job;
    std::map<std::string_view, std::int64_t> steps;
    for (const state::AllocationPtr& row : change.after.rows) {
        if (change.before.find(row->id) != nullptr || row->job->version() != job.version() ||
            row->body.deployment_status().canary())
            continue;
        const auto* const previous =
            change.before.find(state::to_uuid(row->body.previous_allocation()));
        if (previous == nullptr || previous->job->version() == job.version()) continue;
        const std::string_view group = row->body.task_group();
        const std::int32_t parallel = group_named(job, group)->update().max_parallel();
        const std::string status = rollout_status(change.after, group);
        if (parallel == 0 || status != rollout_status(change.before, group)) continue;
        world.judge("replacement-version");
        // A halted rollout still updates in place, and a system allocation stays on its node.
        if (runs_on_every_node(job) && has_proven_tasks(change, *row, *previous)) continue;
        const auto violate = [&](const std::string& why) {
            world.fail("replacement-version",
                       "version " + std::to_string(job.version()) + " replaces version " +
                           std::to_string(previous->job->version()) + " of " +
                           std::string{row->body.name()} + ", although its deployment " + why);
        };
        if (status == "paused" || status == "failed" || status == "pending" ||
            status == "not promoted")
            return violate("is " + status);
        if (has_tasks_of(*row, *previous->job) || was_stopped_or_stable_since(change, *previous))
            continue;
        // "A new deployment then continues by the `update` block."
        if (status == "out of room") return violate("has failed, and no new one continues it");
        if (status != "running") continue;
        if (!steps.contains(group)) steps[group] = steps_under_way(change, group);
        if (++steps[group] > parallel) return violate("has reached max_parallel");
    }
}

}  // namespace drover::sim
