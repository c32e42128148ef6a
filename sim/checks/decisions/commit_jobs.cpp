// Judges the versions of jobs, and the launches of periodic jobs. See commit.hpp.
#include <algorithm>

#include "engine/schema/periodic_launch.pb.h"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/commit_checker.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/cron.hpp"
#include "sim/model/jobs/updates.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t default_tracked_versions = 6;

void check_new_version(const Commit& commit, const state::JobPtr& was, const schema::Job& now) {
    const std::string subject = "job " + now.id();
    const state::JobKey key = state::key_of(now);
    commit.require(
        "records",
        !was || (now.version() > was->version() && now.create_index() == was->create_index()),
        subject, "changes without a higher version");
    std::size_t untagged = 0, dropped = 0;
    for (const state::JobPtr& one : commit.after.job_versions(key))
        untagged += one->has_version_tag() ? 0U : 1U;
    state::JobPtr stable;
    for (const state::JobPtr& one : commit.before.job_versions(key)) {
        if (one->stable()) stable = one;
        if (commit.after.job_version(key, one->version())) continue;
        ++dropped;
        commit.require("records", !one->has_version_tag(), subject, "loses a tagged version");
    }
    const std::size_t limit = commit.entry.tracked_job_versions() != 0
                                  ? commit.entry.tracked_job_versions()
                                  : default_tracked_versions;
    commit.require("records", untagged <= limit && (dropped == 0 || untagged == limit), subject,
                   "keeps the wrong number of versions");
    commit.require("records",
                   !stable || now.stable() || commit.after.job_version(key, stable->version()),
                   subject, "loses its last stable version");
    const schema::JobRegistration& registration = commit.entry.register_job();
    const auto source = commit.after.find<state::JobSubmissions>({key, now.version()});
    commit.require("records",
                   source ? registration.has_submission() &&
                                source->source() == registration.submission().source()
                          : !registration.has_submission(),
                   subject, "does not keep the job file that was submitted");
}

void check_scaling_policies(const Commit& commit) {
    commit.rows_read += commit.after.tables().of<state::Jobs>().size();
    std::size_t written = 0;
    for (const state::JobPtr& job : commit.after.jobs()) {
        for (const schema::TaskGroup& group : job->task_groups()) {
            written += group.has_scaling() ? 1U : 0U;
            for (const schema::Task& task : group.tasks())
                written += static_cast<std::size_t>(task.scaling_policies_size());
        }
    }
    commit.require("records", written == commit.after.scaling_policies().size(),
                   "the scaling policies", "differ from those of the jobs");
    for (const auto& policy : commit.after.scaling_policies().all()) {
        auto target = model::access::as_map(policy->target());
        const bool has_each_key_once = std::ssize(target) == policy->target_size();
        commit.require("records",
                       has_each_key_once &&
                           commit.after.job({target["Namespace"], target["Job"]}) &&
                           !target["Group"].empty(),
                       "a scaling policy", "has a wrong target");
    }
}

bool counts_children(const state::StateView& view, const state::JobKey& parent) {
    const auto summary = view.job_summary(parent);
    if (!summary) return true;
    std::map<std::string, std::int64_t> counts;
    for (const state::JobPtr& job : view.jobs()) {
        if (job->parent_id() == parent.id && job->namespace_() == parent.namespace_)
            ++counts[job->status()];
    }
    const schema::JobChildrenSummary& shown = summary->children();
    return shown.pending() == counts["pending"] && shown.running() == counts["running"] &&
           shown.dead() >= counts["dead"];
}

// A lower feature level may have left wrong counts.
void check_children(const Commit& commit, const state::JobKey& parent) {
    if (commit.after.feature_level() < state::release_0_5_level) return;
    commit.rows_read += commit.after.tables().of<state::Jobs>().size();
    commit.require("summary",
                   counts_children(commit.after, parent) || !counts_children(commit.before, parent),
                   "the summary of job " + parent.id, "differs from its children");
}

std::int64_t counted_children(const state::StateView& view, const state::JobKey& parent) {
    const auto summary = view.job_summary(parent);
    if (!summary) return 0;
    return summary->children().pending() + summary->children().running() +
           summary->children().dead();
}

void check_removed_child(const Commit& commit, const state::JobKey& parent) {
    check_children(commit, parent);
    if (commit.after.feature_level() < state::release_0_5_level ||
        !counts_children(commit.before, parent) || !commit.after.job_summary(parent))
        return;
    commit.require("summary",
                   counted_children(commit.after, parent) < counted_children(commit.before, parent),
                   "the summary of job " + parent.id, "still counts a removed child");
}

// The list of versions shows the current job too.
void check_current_version(const Commit& commit, const state::JobKey& key) {
    const state::JobPtr job = commit.after.job(key);
    const state::JobPtr listed = job ? commit.after.job_version(key, job->version()) : nullptr;
    commit.require("records",
                   !job || (listed && listed->stable() == job->stable() &&
                            model::access::are_equal(listed->version_tag(), job->version_tag())),
                   "job " + key.id, "differs from its newest version");
}

// The next launch is counted from this record. One that a wrong clock has dated may be replaced.
void check_launch_record(const Commit& commit, const schema::JobRegistration& registration) {
    const schema::Job& job = registration.job();
    const state::JobKey key{job.namespace_(), job.has_periodic() ? job.id() : job.parent_id()};
    const auto was = commit.before.periodic_launch(key), now = commit.after.periodic_launch(key);
    if (!was || !now || !commit.refusal.empty()) return;
    const std::int64_t given = registration.periodic_launch_ns();
    const bool is_wrong = WallTime{was->launch()} > commit.time() + std::chrono::minutes{1} &&
                          commit.after.feature_level() >= state::rewinding_level;
    commit.require("launch", now->launch() == (is_wrong ? given : std::max(given, was->launch())),
                   "job " + key.id, "has a wrong time of its last launch");
}

// The children of a purged job outlive it, and belong to the next job with its ID.
void check_first_summary(const Commit& commit, const schema::Job& job) {
    const auto summary = commit.after.job_summary(state::key_of(job));
    const bool is_parent = !job.dispatched() && (job.has_periodic() || job.has_parameterized_job());
    commit.require("summary",
                   summary && summary->summary_size() == job.task_groups_size() &&
                       (summary->has_children() ? is_parent || job.dispatched() ||
                                                      summary->children().ByteSizeLong() != 0
                                                : !is_parent),
                   "the summary of job " + job.id(), "has other groups or children than the job");
}

bool has_running_child(const state::StateView& view, const schema::Job& parent) {
    for (const state::AllocationPtr& row : view.allocations()) {
        if (row->job->parent_id() == parent.id() && row->job->namespace_() == parent.namespace_() &&
            !row->client_terminal() && view.node(row->node_id) &&
            view.node(row->node_id)->status() == "ready")
            return true;
    }
    return false;
}

std::string wrong_launch(const Commit& commit, const state::StateView& view,
                         const schema::Job& child) {
    const state::JobKey key{child.namespace_(), child.parent_id()};
    const state::JobPtr parent = view.job(key);
    if (!parent || parent->stop() || !parent->periodic().enabled())
        return "is launched, although its parent is off";
    if (parent->periodic().prohibit_overlap() && has_running_child(view, *parent))
        return "overlaps an earlier launch";
    const auto bytes = [](const schema::TaskGroup& group) { return group.SerializeAsString(); };
    if (!std::ranges::equal(parent->task_groups(), child.task_groups(), {}, bytes, bytes) ||
        parent->priority() != child.priority())
        return "differs from its parent";
    const auto last = view.periodic_launch(key);
    if (!model::is_in_utc(parent->periodic()) || !last) return {};
    const std::string stem = child.id().substr(0, child.id().rfind('-') + 1);
    std::chrono::seconds named{std::stoll(child.id().substr(stem.size()))};
    const auto id_before = [&] {
        return state::JobKey{child.namespace_(), stem + std::to_string(named.count() - 1)};
    };
    // An early launch is repeated at its correct time, with the next free second in its ID.
    const bool is_repetition = commit.world.part<CommitChecker>().was_launched_early(id_before());
    while (view.job(id_before())) --named;
    // The schedule ignores a launch that a wrong clock has dated in the future, up to and including
    // that date. The time that the new launch has in its ID must still have come.
    const bool is_ignored =
        WallTime{last->launch()} >= std::min(WallTime{} + named, commit.time()) &&
        commit.clock_error() > std::chrono::minutes{1};
    if (is_repetition || is_ignored)
        return WallTime{} + named <= commit.time() ? "" : "is launched before its time";
    const auto due = model::launch_after(parent->periodic(), WallTime{last->launch()});
    return due && commit.has_reached(due->value()) ? "" : "is launched before its time";
}

void check_launch(const Commit& commit, const schema::Job& child) {
    commit.rows_read += commit.after.tables().of<state::Allocations>().size();
    const auto allows = [&](const state::StateView& view) {
        return wrong_launch(commit, view, child).empty();
    };
    commit.require("launch", std::ranges::any_of(commit.bases, allows), "job " + child.id(),
                   wrong_launch(commit, commit.before, child));
}

}  // namespace

void check_job_changes(const Commit& commit) {
    commit.for_each_change<state::Jobs>([&](const state::JobPtr& was, const state::JobPtr& now) {
        if (!now && !was->parent_id().empty())
            check_removed_child(commit, {was->namespace_(), was->parent_id()});
        if (!now)
            return commit.require("records",
                                  commit.entry.deregister_job().purge() ||
                                      commit.entry.has_reap() ||
                                      commit.entry.has_change_namespace(),
                                  "job " + was->id(), "is gone without a purge");
        if (!was || was->job_modify_index() != now->job_modify_index())
            check_new_version(commit, was, *now);
        if (!now->parent_id().empty())
            check_children(commit, {now->namespace_(), now->parent_id()});
        if (!was) check_children(commit, state::key_of(*now));
        if (!was) check_first_summary(commit, *now);
        check_current_version(commit, state::key_of(*now));
        if (!was && commit.is_automatic() && !now->parent_id().empty()) check_launch(commit, *now);
        if (!was || !now->stable() || (was->stable() && was->version() == now->version()) ||
            now->stop())
            return;
        bool has_cause = commit.entry.has_change_job_stability();
        for (const auto& one : commit.after.deployments_of(state::key_of(*now)))
            has_cause = has_cause ||
                        (one->status() == "successful" && one->job_version() == now->version());
        commit.require("deployment", has_cause, "job " + now->id(),
                       "becomes stable without a successful deployment");
    });
    if (const auto& tag = commit.entry.tag_job_version(); commit.entry.has_tag_job_version())
        check_current_version(commit, {tag.namespace_(), tag.job_id()});
    if (commit.entry.register_job().periodic_launch_ns() != 0)
        check_launch_record(commit, commit.entry.register_job());
    if (commit.entry.has_register_job() || commit.entry.has_deregister_job())
        check_scaling_policies(commit);
    if (!commit.entry.has_deregister_job()) return;
    const schema::JobDeregistration& stop = commit.entry.deregister_job();
    const state::JobPtr job = commit.after.job({stop.namespace_(), stop.job_id()});
    commit.require("records", !job || (job->stop() && !stop.purge()), "job " + stop.job_id(),
                   "outlives its stop or purge");
}

}  // namespace drover::sim
