#include "engine/scheduler/reconcile/reconcile.hpp"

#include <algorithm>
#include <utility>

#include "engine/scheduler/reconcile/reconcile_run.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/purged_job.hpp"
#include "engine/state/rules/rollouts.hpp"

namespace drover::scheduler {
namespace {

bool is_stopped(const ReconcileInputs& inputs) {
    return inputs.job == nullptr || inputs.job->stop();
}

// Which deployment this run works for, and which one is history.
void choose_deployment(JobRun& run) {
    const auto& inputs = run.inputs;
    if (inputs.deployment == nullptr) return;
    const auto& latest = *inputs.deployment;
    const bool superseded = is_stopped(inputs) ||
                            latest.job_create_index() != inputs.job->create_index() ||
                            latest.job_version() != inputs.job->version();
    if (superseded) {
        if (is_active(latest)) {
            run.result.deployment_updates.push_back(
                status_update(latest, "cancelled",
                              is_stopped(inputs) ? "Cancelled because job is stopped"
                                                 : "Cancelled due to newer version of job"));
        }
        run.old_deployment = latest;
    } else if (latest.status() == "successful" || latest.status() == "blocked") {
        run.old_deployment = latest;
    } else if (has_lacked_room(latest)) {
        run.old_deployment = latest;
        run.result.follows_lack_of_room = true;
        // The deployment that has completed the version may have been collected before this one.
        run.result.resumes = !inputs.job->stable();
    } else {
        run.result.current = latest;
        run.failed = latest.status() == "failed";
        run.paused = latest.status() == "paused" || latest.status() == "pending" ||
                     latest.status() == "initializing";
        const auto has_placed = [](const auto& group) { return group.placed_allocs() > 0; };
        run.awaits_turn = latest.is_multiregion() && (run.paused || run.failed) &&
                          (latest.status() == "pending" ||
                           std::ranges::none_of(latest.task_groups(), has_placed));
    }
}

std::map<std::string, AllocationSet> by_group(const ReconcileInputs& inputs) {
    std::map<std::string, AllocationSet> groups;
    if (inputs.job != nullptr) {
        for (const auto& group : inputs.job->task_groups()) groups[group.name()];
    }
    for (const auto& row : inputs.allocations) {
        if (!is_stopped(inputs) && state::is_of_purged_job(*row, *inputs.job)) continue;
        groups[std::string{row->body.task_group()}].emplace(row->id, row);
    }
    return groups;
}

AllocationSet not_terminal(const AllocationSet& set) {
    AllocationSet live;
    for (const auto& [id, row] : set) {
        if (!row->terminal()) live.emplace(id, row);
    }
    return live;
}

// A batch allocation that has done its work counts, and so does one whose work a drain has ended.
bool still_counts(const state::AllocationRow& row) {
    const auto transition = row.body.desired_transition();
    if (transition.reschedule()) return false;
    return row.client_terminal() || transition.migrate_disable_placement();
}

// What a running group looks at.
AllocationSet relevant(const AllocationSet& set, bool batch) {
    AllocationSet kept;
    for (const auto& [id, row] : set) {
        if (!row->server_terminal() || (batch && still_counts(*row))) kept.emplace(id, row);
    }
    return kept;
}

// What failed during a rollout was the rollout's affair. Now that it is over, nothing else will
// come to look at it: decide again, with the deployment as history.
Reconciliation finish_deployment(const ReconcileInputs& inputs, const schema::Deployment& current,
                                 Prng& prng) {
    auto ended = std::make_shared<schema::Deployment>(current);
    ended->set_status("successful");
    ReconcileInputs after = inputs;
    after.deployment = std::move(ended);
    auto result = reconcile(after, prng);
    result.deployment_updates.push_back(
        current.is_multiregion()
            ? status_update(current, "blocked",
                            "Deployment is complete but waiting for peer region")
            : status_update(current, "successful", "Deployment completed successfully"));
    return result;
}

// Only the first deployment of a version takes part in its multiregion rollout.
bool begins_rollout(const ReconcileInputs& inputs) {
    return inputs.job != nullptr && state::needs_multiregion_deployment(*inputs.job) &&
           (inputs.deployment == nullptr ||
            inputs.deployment->job_create_index() != inputs.job->create_index() ||
            inputs.deployment->job_version() != inputs.job->version());
}

void join_rollout(const JobRun& run, schema::Deployment& created) {
    created.set_is_multiregion(true);
    created.set_rollout_id(run.inputs.job->multiregion().rollout().id());
    if (!run.awaits_turn) return;
    created.set_status("pending");
    created.set_status_description("Deployment is pending, waiting for peer region");
}

// Until its region's turn, a group that the new version shrinks or removes keeps its earlier count,
// so that all its allocations are still replaced. The result may be null.
const schema::TaskGroup* group_in_force(JobRun& run, const std::string& name) {
    const auto* group = state::indexed_group(run.inputs.job, name);
    if (!run.awaits_turn || !run.result.current || run.result.create) return group;
    state::JobPtr running;
    for (const auto& row : run.rows_by_group[name]) {
        if (row->terminal() && !is_missed(*row)) continue;
        const state::JobPtr kept = run.versions.kept(*row, RolloutState::halted);
        if (kept && (!running || kept->version() > running->version())) running = kept;
    }
    const auto* earlier = state::indexed_group(running, name);
    if (earlier == nullptr) return group;
    return group == nullptr || earlier->count() > group->count() ? earlier : group;
}

}  // namespace

std::vector<state::AllocationPtr> in_name_order(const AllocationSet& set) {
    std::vector<state::AllocationPtr> ordered;
    for (const auto& [id, row] : set) ordered.push_back(row);
    std::stable_sort(ordered.begin(), ordered.end(), [](const auto& a, const auto& b) {
        return index_of(a->body.name()) < index_of(b->body.name());
    });
    return ordered;
}

void JobRun::stop(const AllocationSet& set, const char* description, const char* client_status) {
    for (const auto& [id, row] : set) result.stops.push_back({row, description, client_status, {}});
}

void JobRun::stop_all(const std::string& group, const AllocationSet& set) {
    const auto classes = classify(not_terminal(set), inputs.tainted, inputs.now);
    constexpr const char* why = not_needed;
    stop(classes.untainted, why);
    stop(classes.migrate, why);
    stop(classes.disconnecting, why);
    stop(classes.reconnecting, why);
    stop(classes.lost, "alloc is lost since its node is down", "lost");
    stop(classes.ignore, why);
    stop(classes.expiring, why);
    auto& desired = result.desired[group];
    desired.set_stop(desired.stop() + not_terminal(set).size());
}

std::map<Uuid, std::string> JobRun::follow_up(std::vector<RescheduleLater> later,
                                              const char* first_trigger, const char* description) {
    std::map<Uuid, std::string> ids;
    std::stable_sort(later.begin(), later.end(),
                     [](const auto& a, const auto& b) { return a.at < b.at; });
    std::optional<WallTime> start;
    for (const auto& one : later) {
        if (!start || one.at - *start >= follow_up_window) {
            auto& evaluation = result.follow_ups.emplace_back();
            evaluation.set_id(Uuid::mint(inputs.now, prng).raw());
            evaluation.set_namespace_(inputs.key.namespace_);
            evaluation.set_job_id(inputs.key.id);
            evaluation.set_type(inputs.batch ? "batch" : "service");
            evaluation.set_priority(inputs.priority);
            evaluation.set_triggered_by(start ? "alloc-failure" : first_trigger);
            evaluation.set_job_modify_index(inputs.job->modify_index());
            evaluation.set_status("pending");
            evaluation.set_status_description(description);
            evaluation.set_wait_until(one.at.value());
            start = one.at;
        }
        ids.emplace(one.allocation->id, result.follow_ups.back().id());
    }
    return ids;
}

Reconciliation reconcile(const ReconcileInputs& inputs, Prng& prng) {
    Reconciliation result;
    JobRun run{inputs, prng, result, std::nullopt};
    choose_deployment(run);
    if (begins_rollout(inputs) && state::starts_after_other_regions(*inputs.job))
        run.paused = run.awaits_turn = true;
    const auto groups = by_group(inputs);
    if (is_stopped(inputs)) {
        for (const auto& [name, set] : groups) run.stop_all(name, set);
        return result;
    }
    // The job may have been registered again before the evaluation of its purge ran.
    std::map<std::string, AllocationSet> left_over;
    for (const auto& row : inputs.allocations) {
        const std::string group{row->body.task_group()};
        if (state::is_of_purged_job(*row, *inputs.job)) {
            if (!row->terminal()) left_over[group].emplace(row->id, row);
        } else if (!state::is_surge(*row)) {
            run.rows_by_group[group].push_back(row);
        }
    }
    for (const auto& [name, set] : left_over) run.stop_all(name, set);
    bool complete = true;
    for (const auto& [name, set] : groups) {
        result.desired[name].set_group(name);
        auto considered = relevant(set, inputs.batch);
        const auto* group = group_in_force(run, name);
        if (group == nullptr || (group->has_count() && group->count() <= 0)) {
            if (!run.awaits_turn) run.stop_all(name, considered);
            continue;
        }
        complete = GroupRun{run, *group, std::move(considered)}.run() && complete;
    }
    if (result.create) describe_new_deployment(*result.current);
    if (result.create && begins_rollout(inputs)) join_rollout(run, *result.current);
    if (run.awaits_turn) {
        result.in_place.clear();
        return result;
    }
    const bool ends = complete && !result.create && result.current && is_active(*result.current);
    if (ends) return finish_deployment(inputs, *result.current, prng);
    return result;
}

}  // namespace drover::scheduler
