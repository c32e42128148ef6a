#include "sim/tools/what_if/rollback.hpp"

#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/remedies.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view assumed_broken_key = "SIM_ASSUMED_BROKEN";

state::DeploymentPtr deployment_of(const CaseRecord& record, const state::JobKey& job) {
    const state::DeploymentPtr earlier = record.what_if.state->view.latest_deployment(job);
    const state::DeploymentPtr warmed_up = record.before.latest_deployment(job);
    const bool was_running = earlier && earlier->status() == "running" && warmed_up &&
                             (warmed_up->status() == "running" || warmed_up->status() == "paused");
    state::DeploymentPtr first, continued;
    for (const auto& one : record.after.deployments_of(job)) {
        if (one->create_index() > record.before.applied_index() &&
            (!first || one->create_index() < first->create_index()))
            first = one;
        if (was_running && earlier->id() == one->id() && one->status() != "cancelled")
            continued = one;
    }
    // A revert begins a deployment too.
    return continued ? continued : first;
}

std::optional<std::uint64_t> last_stable_version(const state::StateView& view,
                                                 const state::JobKey& key) {
    std::optional<std::uint64_t> version;
    for (const auto& job : view.tables().of<state::JobVersions>().all()) {
        if (job->stable() && state::key_of(*job) == key)
            version = std::max(version.value_or(0), job->version());
    }
    return version;
}

std::string beginning_text(const Rollback& rollback) {
    if (rollback.assumed == FailureMode::none) return " does not get all its instances healthy.";
    return rollback.assumed == FailureMode::crashes
               ? " is assumed to crash at each start."
               : " is assumed to run, but never to become healthy.";
}

std::string ending_text(const Rollback& rollback, const state::DeploymentPtr& deployment) {
    if (!deployment) return "No deployment watches its health, so nothing stops or reverts it.";
    if (deployment->status() == "successful")
        return "Its deployment succeeds, because it watches no check, so nothing reverts it.";
    if (!rollback.fails_after) return "Its deployment does not end by itself.";
    const std::string fails = "Its deployment fails after " + whole_seconds(*rollback.fails_after);
    if (rollback.reverts_to)
        return fails + ", and the job reverts to version " + std::to_string(*rollback.reverts_to) +
               ".";
    const bool may_revert =
        std::ranges::any_of(deployment->task_groups(), &schema::DeploymentState::auto_revert);
    return fails + (may_revert ? ", and the job has no stable version to revert to."
                               : ", and nothing reverts it, because auto_revert is not set.");
}

// A job without an instance before the change cannot have fewer.
Duration short_for(const JobOutcome& job) { return std::max(job.degraded_for, job.outage); }

// A file that only calls off a rollout's canaries leaves the other instances as they are.
bool replaces_tasks(const state::StateView& view, const state::JobPtr& next,
                    const std::string& group) {
    const state::JobPtr stored = view.job(state::key_of(*next));
    if (state::indexed_group(stored, group) == nullptr) return true;
    bool has_instance = false, has_other = false;
    for (const auto& row : view.allocations_of(state::key_of(*next))) {
        if (row->terminal() || row->body.task_group() != group ||
            row->body.deployment_status().canary())
            continue;
        has_instance = true;
        has_other = has_other || scheduler::needs_replacement(row->job, next, group);
    }
    return scheduler::needs_replacement(stored, next, group) && (has_other || !has_instance);
}

std::string cost_text(const Rollback& rollback, const JobOutcome* job) {
    if (job == nullptr || (job->missing == 0 && short_for(*job) == Duration{}))
        return "The job keeps all its instances.";
    // A version that fits nowhere has missing instances, although the old ones still serve.
    if (rollback.assumed == FailureMode::none && job->blocked > 0 && job->running >= job->before)
        return "The job has " + views::counted(job->running, "instance") + " in the end.";
    if (!rollback.whole_after)
        return "The job is left with " + std::to_string(job->running) + " of " +
               views::counted(job->running + job->missing, "instance") + ".";
    return "The job is short of instances for " + whole_seconds(short_for(*job)) +
           (job->outage == Duration{} ? " and never down"
                                      : " and down for " + whole_seconds(job->outage)) +
           ", and has them all again after " + whole_seconds(*rollback.whole_after) + ".";
}

}  // namespace

bool break_new_groups(const state::StateView& view, const state::JobPtr& original, FailureMode mode,
                      schema::Job& copy) {
    for (schema::TaskGroup& group : *copy.mutable_task_groups()) {
        if (!replaces_tasks(view, original, group.name())) continue;
        make_fail(group, mode);
        set_variable(*group.mutable_tasks(0), assumed_broken_key, 1);
    }
    return is_assumed_broken(copy);
}

bool is_assumed_broken(const schema::Job& copy) {
    return std::ranges::any_of(copy.task_groups(), [](const schema::TaskGroup& group) {
        return !variable_of(group.tasks(0), assumed_broken_key).empty();
    });
}

bool has_tried_broken_version(const state::StateView& view, const state::JobKey& job) {
    return std::ranges::any_of(view.allocations_of(job), [](const state::AllocationPtr& row) {
        return is_assumed_broken(*row->job) &&
               awaited_variable(*state::indexed_group(row->job, row->body.task_group())).empty();
    });
}

bool has_failed_deployment(const CaseRecord& record, const state::JobKey& job) {
    const state::DeploymentPtr deployment = deployment_of(record, job);
    return deployment && deployment->status() == "failed";
}

Rollback rollback_of(const CaseRecord& record, const state::JobKey& job,
                     const JobOutcome* outcome) {
    const bool is_broken = has_tried_broken_version(record.after, job);
    Rollback rollback{job, is_broken ? record.changes.broken_as : FailureMode::none};
    const state::DeploymentPtr deployment = deployment_of(record, job);
    if (deployment) rollback.deployment = deployment->status();
    if (rollback.deployment == "failed")
        rollback.fails_after = time_between(deployment->create_time(), deployment->modify_time());
    const auto stable = last_stable_version(record.before, job);
    const state::JobPtr last = record.after.job(job);
    const bool stays = is_broken ? is_assumed_broken(*last)
                                 : deployment && last->version() == deployment->job_version();
    if (!stays) rollback.reverts_to = stable;
    if (outcome == nullptr || outcome->missing == 0)
        rollback.whole_after =
            outcome == nullptr || short_for(*outcome) == Duration{} || outcome->instances.empty()
                ? Duration{}
                : outcome->instances.rbegin()->first;
    rollback.sentences = {"The new version of " + job_label(job) + beginning_text(rollback),
                          ending_text(rollback, deployment), cost_text(rollback, outcome)};
    // A successful deployment makes the broken version the stable one, so the state before counts.
    if (stays && stable) {
        rollback.command =
            "drover job revert " +
            (job.namespace_ == "default" ? "" : "-namespace " + job.namespace_ + " ") +
            views::shell_word(job.id) + " " + std::to_string(*stable);
        rollback.sentences.push_back("`" + rollback.command + "` brings the old version back.");
    }
    return rollback;
}

}  // namespace drover::sim
