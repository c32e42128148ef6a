// Judges what an entry does to allocations. See commit.hpp.
#include <algorithm>
#include <set>

#include "engine/state/features.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/plan_checker.hpp"
#include "sim/checks/placement/summaries.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/obligations.hpp"
#include "sim/model/jobs/surges.hpp"
#include "sim/model/placement/resources.hpp"

namespace drover::sim {
namespace {

bool drain_may_move(const Commit& commit, const state::StateView& view,
                    const model::Instance& one) {
    const model::Fleet fleet =
        commit.world.part<ModelReader>().fleet_of_node(view, state::to_uuid(one->node_id()));
    const model::Host* const host = fleet.host_of(one);
    if (host == nullptr || !host->node->has_drain_strategy()) return false;
    const schema::DrainStrategy& drain = host->node->drain_strategy();
    if (model::is_per_node(*one.job) && drain.ignore_system_jobs()) return false;
    if (commit.has_reached(drain.force_deadline())) return true;
    if (model::leaves_last(one)) return std::ranges::all_of(host->live, model::leaves_last);
    const state::JobPtr job = view.job(state::key_of(*one.job));
    const schema::TaskGroup* const group =
        job ? model::find_group(*job, one->task_group()) : nullptr;
    return one.job->type() == "service" &&
           (group == nullptr || !model::gets_surge(fleet, one, group->migrate().max_surge()));
}

void check_order_to_leave(const Commit& commit, const state::AllocationPtr& was,
                          const state::AllocationPtr& now) {
    if (was->terminal()) return;
    const std::string_view name = now->body.name();
    if (now->server_terminal())
        commit.require("stop-cause",
                       commit.entry.has_apply_plan() || !commit.before.job(state::job_of(*now)),
                       name, "is stopped without a plan");
    if (was->body.desired_transition().migrate() || !now->body.desired_transition().migrate() ||
        !commit.is_automatic() || commit.entry.has_change_rebalance())
        return;
    const model::Instance one = commit.world.part<ModelReader>().instance(was);
    commit.require(
        "stop-cause",
        now->body.desired_transition().migrate_disable_placement() == (now->job->type() == "batch"),
        name, "is drained, and is to be replaced against the type of its job");
    const auto allows = [&](const state::StateView& view) {
        return drain_may_move(commit, view, one);
    };
    commit.require("stop-cause", std::ranges::any_of(commit.bases, allows), name,
                   "must migrate, although no drain may move it yet");
}

// The surge may have failed since the plan was made.
void check_takeover(const Commit& commit, const state::AllocationPtr& was,
                    const state::AllocationPtr& now) {
    const auto& reader = commit.world.part<ModelReader>();
    const model::Instance surge = reader.instance(was);
    const Uuid id = state::to_uuid(surge->surge_for());
    const state::AllocationPtr old = commit.after.allocation(id);
    commit.require(
        "surge",
        surge.is_live() && now->body.previous_allocation() == id.raw() &&
            (!old || (old->server_terminal() && old->body.next_allocation() == surge->id())),
        surge.text(), "takes over, but does not replace the old allocation");
    if (model::is_ready_surge(surge)) commit.world.marks.add("allocation.surged");
}

// Drains, restarts and the garbage collection follow the link to a replacement.
void check_reconnect(const Commit& commit, const state::AllocationPtr& was,
                     const state::AllocationPtr& now) {
    if (now->terminal() || now->body.next_allocation().empty() ||
        commit.after.feature_level() < state::release_0_5_level)
        return;
    const auto& reader = commit.world.part<ModelReader>();
    commit.require(
        "records",
        !model::away_since(reader.instance(was)) || model::away_since(reader.instance(now)),
        now->body.name(), "is kept, but names a replacement");
}

// A plan may be older than an order, a health verdict or a promotion, and must not undo them.
void check_newer_decisions(const Commit& commit, const state::AllocationRow& was,
                           const state::AllocationRow& now) {
    if (!commit.entry.has_apply_plan() || commit.after.feature_level() < state::release_0_5_level)
        return;
    commit.require("records",
                   was.body.desired_transition().SerializeAsString() ==
                       now.body.desired_transition().SerializeAsString(),
                   now.body.name(), "gets an outdated desired transition from a plan");
    if (was.body.deployment_id() != now.body.deployment_id()) return;
    const auto before = was.body.deployment_status(), after = now.body.deployment_status();
    commit.require("records",
                   before.canary() == after.canary() && before.healthy() == after.healthy(),
                   now.body.name(), "gets an outdated deployment status from a plan");
}

void check_deployment_status(const Commit& commit, const state::AllocationRow& was,
                             const state::AllocationRow& now) {
    if (!commit.entry.has_change_deployment()) return;
    const auto before = was.body.deployment_status(), after = now.body.deployment_status();
    commit.require("records",
                   before.SerializeAsString() == after.SerializeAsString() ||
                       after.modify_index() == commit.after.applied_index(),
                   now.body.name(), "gets another deployment status without a new index");
}

// Each request for a volume that the node does not have statically is bound to one volume.
void check_bindings(const Commit& commit, const model::Instance& one, const schema::Node& node) {
    const auto& bindings = one->allocated_resources().shared().volumes();
    for (const schema::VolumeRequest& request : one.group().volumes()) {
        const auto is_static = [&](const schema::HostVolumeInfo& volume) {
            return request.type() != "csi" && volume.name().starts_with(request.source());
        };
        const auto binding =
            std::ranges::find(bindings, request.name(), &schema::VolumeBinding::request);
        commit.require(
            "volumes",
            binding != bindings.end() || std::ranges::any_of(node.host_volumes(), is_static),
            one.text(), "is not bound to a volume for " + request.name());
        if (binding == bindings.end() || !request.sticky()) continue;
        const auto names_it = [&](const auto& claim) {
            return claim->alloc_name() == one->name() &&
                   (claim->modify_index() == commit.after.applied_index() ||
                    claim->volume_id() != binding->volume_id());
        };
        commit.require(
            "volumes",
            std::ranges::any_of(commit.after.tables().of<state::VolumeClaims>().all(), names_it),
            one.text(), "does not claim its sticky volume");
    }
}

// The cluster may have changed since the plan was made.
void check_arrivals(const Commit& commit, const std::vector<state::AllocationPtr>& arrivals) {
    const auto& reader = commit.world.part<ModelReader>();
    for (const state::AllocationPtr& row : arrivals) {
        const model::Instance one = reader.instance(row);
        const model::Fleet rest = reader.fleet_of_node(commit.after, row->node_id).without(one);
        const model::Host* const host = rest.host_of(one);
        commit.require("records",
                       one->name().starts_with(one->job_id() + "." + one->task_group() + "["),
                       one.text(), "is not named after its job and group");
        const schema::AllocatedResources& resources = one->allocated_resources();
        const auto name_of = [](const auto& task) -> const std::string& { return task.task(); };
        const auto key_of = [](const auto& pair) -> const std::string& { return pair.key(); };
        commit.require("records",
                       std::ranges::is_sorted(resources.tasks(), {}, name_of) &&
                           std::ranges::is_sorted(resources.task_lifecycles(), {}, key_of),
                       one.text(), "has a map of tasks that is not sorted by name");
        commit.require("constraints", host != nullptr && model::takes_work(*host->node), one.text(),
                       "is placed on a node that takes no work");
        if (host != nullptr) check_bindings(commit, one, *host->node);
        if (host != nullptr && commit.world.scenario.checks.capacity) {
            const model::Fit fit = model::resources_fit(*host, one.group());
            commit.require("capacity", fit.answer != model::Fit::no, one.text(),
                           "lacks " + fit.obstacle);
        }
        if (const std::size_t planned = commit.world.part<PlanChecker>().planned_with(one->id()))
            commit.require("count", planned == arrivals.size(), one.text(),
                           "is placed without the rest of its plan, despite all_at_once");
        if (const auto previous =
                commit.after.allocation(state::to_uuid(one->previous_allocation())))
            commit.require("records", previous->body.next_allocation() == one->id(), one.text(),
                           "is not named by its predecessor");
    }
}

bool has_right_status(const state::StateView& view, const state::JobKey& key) {
    const state::JobPtr job = view.job(key);
    if (!job || job->type() == "system" || job->has_periodic() || job->has_parameterized_job() ||
        view.feature_level() < state::pending_level)
        return true;
    bool has_live = false;
    for (const state::AllocationPtr& row : view.allocations_of(key))
        has_live = has_live || !row->terminal();
    if (has_live) return job->status() == "running";
    if (!view.waiting_evaluations_of(key).empty()) return job->status() == "pending";
    const auto is_over = [](const auto& one) {
        return model::access::has_word("successful failed cancelled", one->status());
    };
    if (!std::ranges::all_of(view.deployments_of(key), is_over)) return job->status() == "pending";
    return view.evaluations_of(key).empty() ? job->status() != "running" : job->status() == "dead";
}

void check_counts(const Commit& commit, const state::JobKey& key) {
    const state::JobPtr job = commit.after.job(key);
    if (!job || !has_exact_summaries(commit.world.scenario)) return;
    commit.rows_read +=
        static_cast<std::size_t>(std::ranges::distance(commit.after.allocations_of(key)));
    commit.require("summary", keeps_summary(commit.world, commit.after, key),
                   "the summary of job " + job->id(), "differs from its allocations");
}

void check_status(const Commit& commit, const state::JobKey& key) {
    const state::JobPtr job = commit.after.job(key);
    if (!job || !has_exact_summaries(commit.world.scenario)) return;
    commit.require("records", has_right_status(commit.after, key), "job " + job->id(),
                   "is wrongly " + job->status());
}

}  // namespace

void check_allocation_changes(const Commit& commit) {
    std::vector<state::AllocationPtr> arrivals;
    std::set<state::JobKey> jobs;
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        jobs.insert(state::job_of(now ? *now : *was));
        if (!now) return;
        const std::string_view name = now->body.name();
        commit.require("records",
                       now->body.modify_index() == commit.after.applied_index() ||
                           (was && was->job != now->job),
                       name, "changes without a new modify index");
        if (!was) return arrivals.push_back(now);
        commit.require("records", !was->server_terminal() || now->server_terminal(), name,
                       "was stopped, and is to run again");
        check_order_to_leave(commit, was, now);
        check_deployment_status(commit, *was, *now);
        check_newer_decisions(commit, *was, *now);
        check_reconnect(commit, was, now);
        if (was->body.surge_for() != now->body.surge_for()) check_takeover(commit, was, now);
    });
    if (!arrivals.empty()) check_arrivals(commit, arrivals);
    for (const state::JobKey& key : jobs) check_counts(commit, key);
    commit.for_each_change<state::Evaluations>([&](const auto&, const auto& now) {
        if (now) jobs.insert({now->namespace_(), now->job_id()});
    });
    for (const state::JobKey& key : jobs) check_status(commit, key);
}

}  // namespace drover::sim
