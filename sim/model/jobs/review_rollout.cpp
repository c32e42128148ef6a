// Judges a plan's updates and its changes to deployments. See plan_review.hpp.
#include <algorithm>
#include <set>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/model/jobs/updates.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {
namespace {

// Counts the reachable allocations that need new tasks, and that the plan does not merely stop.
std::int64_t outdated_count(const PlanCase& plan, const schema::TaskGroup& group) {
    return std::ranges::count_if(plan.records.instances_of(group), [&](const Instance& one) {
        const Host* const host = plan.fleet.host_of(one);
        return one.is_live() && !one.must_migrate() && !away_since(one) && host != nullptr &&
               host->node->status() == "ready" && (!plan.stops(one) || plan.replaces(one)) &&
               (!is_per_node(*one.job) ||
                (takes_work(*host->node) &&
                 suits(*host->node, *plan.records.job, group).answer == Fit::yes)) &&
               !has_same_tasks(*one.job, *plan.records.job, group.name());
    });
}

std::string wrong_start(const PlanCase& plan, const schema::TaskGroup& group) {
    const schema::Job& job = *plan.records.job;
    const schema::UpdateStrategy& update = group.update();
    const auto& groups = plan.output.plan().deployment().task_groups();
    const auto own = std::ranges::find(groups, group.name(), &schema::DeploymentState::group);
    const std::int64_t outdated = outdated_count(plan, group);
    const bool deploys = update.max_parallel() > 0 && !job.type().ends_with("batch");
    // "The deployment of a system job starts only once a node has room for the new version."
    const bool has_room = std::ranges::any_of(
        plan.placed, [&](const Instance& one) { return one.job->version() == job.version(); });
    const bool is_due = job.type() == "service" || (plan.deploys_system_jobs && has_room);
    if (own == groups.end())
        return deploys && outdated > 0 && is_due ? "is updated without a deployment" : "";
    if (!deploys) return "gets a deployment, although it has none";
    if (own->auto_revert() != update.auto_revert() ||
        own->auto_promote() != update.auto_promote() ||
        own->progress_deadline() != update.progress_deadline())
        return "gets a deployment that differs from its update block";
    if (outdated == 0) return {};
    if (!is_per_node(job) && update.progress_deadline() > 0 && !job.has_multiregion() &&
        own->require_progress_by() != plan.now.value() + update.progress_deadline())
        return "is updated without a progress deadline";
    const std::int64_t canaries =
        is_per_node(job)
            ? std::min<std::int64_t>((outdated * update.canary() + 99) / 100, update.max_parallel())
            : update.canary();
    const bool is_right = is_per_node(job) && update.canary() > 0
                              ? own->desired_canaries() >= canaries
                              : own->desired_canaries() == canaries;
    return is_right ? "" : "needs " + std::to_string(canaries) + " canaries";
}

// A version is deployed again only if an older one has returned, or if nothing of it is left.
std::string needless_repetition(const PlanCase& plan, const schema::TaskGroup& group) {
    const auto& groups = plan.output.plan().deployment().task_groups();
    if (std::ranges::count(groups, group.name(), &schema::DeploymentState::group) == 0) return {};
    bool is_running = false;
    for (const Instance& one : plan.records.instances_of(group)) {
        if (one.is_wanted() && !plan.records.is_current(one)) return {};
        is_running = is_running || one.is_live();
    }
    return is_running && !is_per_node(*plan.records.job) ? "is deployed a second time" : "";
}

std::string early_success(const PlanCase& plan, const schema::TaskGroup& group) {
    const schema::DeploymentState* const progress = plan.records.progress_of(group);
    if (progress == nullptr) return {};
    std::int32_t healthy = 0;
    for (const Instance& one : plan.records.instances_of(group)) {
        if (!plan.records.is_deployed(one) || !one.is_wanted() || plan.stops(one)) continue;
        if (one.is_healthy()) ++healthy;
        if (one.is_live() && !one.is_healthy() && !away_since(one))
            return "succeeds before " + one.text() + " is healthy";
    }
    if (is_per_node(*plan.records.job)) return {};
    if (awaits_promotion(*progress)) return "succeeds without a promotion";
    if (outdated_count(plan, group) > 0) return "succeeds while an old version runs";
    return healthy < std::min(progress->desired_total(), group.count())
               ? "succeeds with too few healthy allocations"
               : "";
}

// A canary takes the name of an allocation that it is to replace, so that no name is skipped.
std::string misnamed_canary(const PlanCase& plan, const schema::TaskGroup& group) {
    std::set<std::string> free_names, canary_names;
    for (const Instance& one : plan.records.instances_of(group)) {
        if (one.is_canary() && plan.records.is_current(one)) canary_names.insert(one->name());
        if (one.is_live() && !one.is_canary() && !plan.stops(one) && !away_since(one) &&
            !plan.records.is_current(one) && index_in(one->name()) < group.count() &&
            !has_same_tasks(*one.job, *plan.records.job, group.name()))
            free_names.insert(one->name());
    }
    const Instance* highest = nullptr;
    for (const Instance& one : plan.placed) {
        if (!one.is_canary() || one->task_group() != group.name() ||
            !canary_names.insert(one->name()).second)
            continue;
        if (highest == nullptr || index_in(one->name()) > index_in((*highest)->name()))
            highest = &one;
    }
    const auto is_skipped = [&](const std::string& name) {
        return !canary_names.contains(name) && index_in(name) < index_in((*highest)->name());
    };
    return highest != nullptr && plan.output.evaluation().failed_tg_allocs().empty() &&
                   std::ranges::any_of(free_names, is_skipped)
               ? "skips a name with its canary " + (*highest)->name()
               : "";
}

// The deployment of a system job counts each node that has its version, or has room for it.
std::string low_total(const PlanCase& plan, const schema::TaskGroup& group) {
    const schema::Deployment* const deployment = plan.output.plan().has_deployment()
                                                     ? &plan.output.plan().deployment()
                                                     : plan.records.deployment.get();
    if (deployment == nullptr || deployment->status() != "running") return {};
    const auto& groups = deployment->task_groups();
    const auto own = std::ranges::find(groups, group.name(), &schema::DeploymentState::group);
    if (own == groups.end()) return {};
    std::set<std::string> nodes;
    for (const Instances* const list : {&plan.records.instances, &plan.placed, &plan.updated}) {
        for (const Instance& one : *list) {
            const Host* const host = plan.fleet.host_of(one);
            if (one->task_group() != group.name() || !one.is_live() || plan.stops(one) ||
                away_since(one) || host == nullptr || !takes_work(*host->node))
                continue;
            const bool is_outdated =
                !plan.records.is_current(one) && !awaits_promotion(*own) &&
                plan.output.evaluation().failed_tg_allocs().empty() &&
                suits(*host->node, *plan.records.job, group).answer == Fit::yes;
            if (one->deployment_id() == deployment->id() || is_outdated) nodes.insert(host->id());
        }
    }
    return own->desired_total() < std::ssize(nodes) ? "has a deployment that misses a node" : "";
}

// A newer version ends the deployment of an earlier one.
bool leaves_old_deployment(const PlanCase& plan) {
    if (plan.records.deployments.empty()) return false;
    const schema::Deployment& latest = *plan.records.deployments.back();
    return latest.job_version() < plan.records.job->version() &&
           (latest.status() == "running" || latest.status() == "paused") &&
           std::ranges::count(plan.output.plan().deployment_updates(), latest.id(),
                              &schema::DeploymentStatusUpdate::deployment_id) == 0;
}

// Without a deployment, a system job replaces max_parallel allocations in each `stagger`.
std::string ignored_stagger(const PlanCase& plan, const schema::TaskGroup& group) {
    const schema::UpdateStrategy& update = group.update();
    const auto outdated_by = [&](const Instance& one) {
        const Instance* const old = plan.records.find(one->previous_allocation());
        const bool is_update = old != nullptr && one->task_group() == group.name() &&
                               plan.records.is_current(one) && !plan.records.is_current(*old);
        return is_update ? old : nullptr;
    };
    const auto planned = std::ranges::count_if(plan.placed, [&](const Instance& one) {
        const Instance* const old = outdated_by(one);
        return old != nullptr && plan.stops(*old) && !old->must_migrate() && !away_since(*old);
    });
    const auto recent =
        std::ranges::count_if(plan.records.instances_of(group), [&](const auto& one) {
            // A date in the future comes from a clock that was ahead, and does not show an age.
            const Duration age = plan.now - WallTime{one->create_time()};
            return outdated_by(one) != nullptr && age >= Duration{} &&
                   age < Duration{update.stagger()};
        });
    return update.max_parallel() > 0 && planned > 0 && planned + recent > update.max_parallel()
               ? "is updated faster than its stagger allows"
               : "";
}

}  // namespace

void review_rollout(const PlanCase& plan, Findings& findings) {
    const JobRecords& records = plan.records;
    if (!records.should_run()) return;
    const auto note = [&](const std::string& subject, const std::string& violation) {
        findings.push_back(
            {Finding::deployment, violation.empty() ? "" : subject + " " + violation});
    };
    // Only the version's own evaluations can have a priority that an operator has chosen.
    if (plan.output.plan().has_deployment() && !records.deployment &&
        plan.output.evaluation().create_index() < records.job->job_modify_index())
        note("the deployment",
             plan.output.plan().deployment().eval_priority() == records.job->priority()
                 ? ""
                 : "has the priority of an earlier version");
    if (plan.output.plan().has_deployment() && records.deployment)
        note("the deployment", plan.output.plan().deployment().SerializeAsString() ==
                                       records.deployment->SerializeAsString()
                                   ? "is written without a change"
                                   : "");
    note("the plan", leaves_old_deployment(plan) ? "leaves an outdated deployment active" : "");
    for (const Instance& after : plan.updated) {
        if (!plan.judges(after)) continue;
        const Instance& before = *records.find(after->id());
        if (before.job->version() == after.job->version()) continue;
        note(before.text(), may_stay(plan.fleet, before, *after.job) == Fit::no
                                ? "is updated in place, but needs a replacement"
                                : "");
    }
    for (const schema::TaskGroup& group : records.job->task_groups()) {
        if (!records.deployment) note("group " + group.name(), wrong_start(plan, group));
        if (records.job->type() == "system" && !records.deployment &&
            !plan.output.plan().has_deployment())
            note("group " + group.name(), ignored_stagger(plan, group));
        if (records.job->type() == "system") note("group " + group.name(), low_total(plan, group));
        if (records.job->type() == "service")
            note("group " + group.name(), misnamed_canary(plan, group));
        if (records.deployment_is("successful"))
            note("group " + group.name(), needless_repetition(plan, group));
        for (const auto& update : plan.output.plan().deployment_updates()) {
            if (!records.deployment || update.deployment_id() != records.deployment->id()) continue;
            if (update.status() == "cancelled") note("the current deployment", "is cancelled");
            if (update.status() == "successful")
                note("the deployment of group " + group.name(), early_success(plan, group));
        }
    }
}

}  // namespace drover::sim::model
