#include "sim/tools/what_if/outcome.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/views/diagnosis.hpp"
#include "sim/tools/what_if/next_launch.hpp"

namespace drover::sim {
namespace {

struct Shortage {
    std::int64_t missing{}, blocked{};
    std::string reason;
};

Shortage shortage_of(const state::StateView& view, const state::JobPtr& job, std::int64_t running,
                     views::Amounts amounts) {
    Shortage result;
    if (!job || job->stop()) return result;
    const views::Diagnosis diagnosis = views::diagnose(view, job, amounts);
    for (const schema::Cause& cause : diagnosis.causes.sorted(SIZE_MAX)) {
        const bool is_blocked = cause.kind() == schema::Cause::NOT_PLACED;
        if (result.reason.empty() || (is_blocked && result.blocked == 0))
            result.reason = cause.text();
        if (is_blocked) result.blocked += cause.allocations();
    }
    // A system job needs no instance on a node that is gone.
    std::int64_t wanted = job->type().starts_with("sys") ? 0 : diagnosis.desired;
    for (const auto& [name, group] : diagnosis.groups) wanted -= group.complete();
    result.missing = std::max(result.blocked, wanted - running);
    if (job->type() == "system" && running == 0 &&
        std::ranges::any_of(job->task_groups(), &schema::TaskGroup::count))
        result.missing = std::max<std::int64_t>(result.missing, 1);
    return result;
}

bool was_evaluated_after(const state::StateView& view, const state::JobKey& job,
                         std::uint64_t index) {
    for (const auto& evaluation : view.evaluations_of(job)) {
        if (evaluation->create_index() > index) return true;
    }
    return false;
}

void add_history(JobOutcome& job, const Instances::History& history, Instant began, Instant end) {
    const std::int64_t enough = std::min(job.before, job.running + job.missing);
    const auto counts = history.counts();
    for (auto at = counts.begin(); at != counts.end();) {
        const auto [time, count] = *at++;
        job.instances[time - began] = count;
        job.lowest = std::min(job.lowest, count);
        if (count < enough)
            job.degraded_for += (at == counts.end() ? std::max(end, time) : at->first) - time;
    }
    job.recovers = job.running >= enough;
}

void add_outage(JobOutcome& outcome, const schema::Job& job, const CaseRecord& record) {
    if (job.stop() || job.type().ends_with("batch")) return;
    const Instances::History& history = record.instances.of(outcome.job);
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.count() == 0 || std::ranges::any_of(group.tasks(), &schema::Task::has_schedule))
            continue;
        outcome.outage = std::max(outcome.outage, history.outage_of(group.name(), record.ended));
        outcome.is_down |= history.has_ceased(group.name());
        outcome.stays_down |= outcome.was_down() && history.latest_of(group.name()) == 0;
    }
}

const JobFacts& facts_in(const WhatIf& what_if, const state::JobKey& job) {
    static const JobFacts none;
    const auto found = what_if.jobs.find(job);
    return found == what_if.jobs.end() ? none : found->second;
}

std::optional<JobOutcome> outcome_of_parent(const state::JobPtr& job, const CaseRecord& record) {
    const state::JobKey key = state::key_of(*job);
    const WallTime now = record.what_if.state->time;
    const LaunchShortage next = next_launch_of(record.after, job, now);
    if (next.blocked == 0) return std::nullopt;
    const std::int64_t before = next_launch_of(record.before, record.before.job(key), now).blocked;
    if (next.blocked == before && !record.changes.changed_jobs.contains(key)) return std::nullopt;
    return JobOutcome{.job = key,
                      .missing = next.blocked,
                      .missing_before = before,
                      .blocked = next.blocked,
                      .reason = next.reason};
}

std::optional<JobOutcome> outcome_of_job(const state::JobPtr& job, const CaseRecord& record) {
    const state::JobKey key = state::key_of(*job);
    const state::StateView &before = record.before, &after = record.after;
    if (!job->parent_id().empty() && !before.job(key)) return std::nullopt;  // a later launch
    const Instances::History& history = record.instances.of(key);
    const JobFacts& facts = facts_in(record.what_if, key);
    const bool has_stalled = record.obstacles.contains(key) && has_failed_deployment(record, key);
    const bool is_listed = history.has_changed || has_stalled || facts.down_since != WallTime{};
    if (!is_listed && !was_evaluated_after(after, key, before.applied_index())) return std::nullopt;
    const Shortage now = shortage_of(after, job, history.latest(), views::Amounts::free);
    const Shortage then =
        shortage_of(before, before.job(key), history.before, views::Amounts::none);
    const bool crashes = std::ranges::any_of(job->task_groups(), always_crashes) &&
                         (!is_assumed_broken(*job) || has_tried_broken_version(after, key));
    const bool stays_short =
        now.missing > 0 && (crashes || record.changes.changed_jobs.contains(key));
    if (!is_listed && now.missing == then.missing && !stays_short) return std::nullopt;
    // An instance that is only starting in the real cluster already serves in the simulated one.
    const std::int64_t serving = std::min(history.before, facts.serving.value_or(history.before));
    JobOutcome one{key, serving, serving, history.latest(), now.missing, then.missing, now.blocked};
    one.down_since = facts.down_since;
    if (one.was_down())
        one.down_before = std::max(record.what_if.state->time - one.down_since, Duration{});
    one.reason = crashes ? "its tasks crash today" : now.reason;
    if (has_tried_broken_version(after, key) && (crashes || one.missing == 0 || now.blocked == 0))
        one.reason = "its new version is assumed to be broken";
    if (one.reason.empty() && one.missing > 0 && !facts.hanging_tasks.empty())
        one.reason = "its poststop task " + facts.hanging_tasks.begin()->first + " has not ended";
    if (has_stalled && now.blocked == 0 && !crashes) one.reason = record.obstacles.at(key);
    if (one.reason.empty() && one.missing > 0 && facts.failure_mode != FailureMode::none)
        one.reason = "instances do not serve today";
    if (one.reason.empty() && one.missing > 0) one.reason = "its instances are not replaced";
    for (const auto& row : after.allocations_of(key)) {
        const auto old = before.allocation(row->id);
        if (row->desired_status == state::DesiredStatus::evict && !(old && old->terminal()))
            ++one.preempted;
        if (old && !old->terminal() && row->server_terminal() &&
            row->client_status != state::ClientStatus::failed)
            ++one.stopped;
    }
    add_history(one, history, record.began, record.ended);
    add_outage(one, *job, record);
    one.running_range = {one.running, one.running};
    one.outage_range = {one.outage, one.outage};
    return one;
}

auto badness(const WhatIfOutcome& outcome) {
    std::int64_t lost = 0;
    Duration outage{};
    for (const JobOutcome& job : outcome.jobs) {
        lost += job.before - job.lowest;
        outage = std::max(outage, job.outage);
    }
    return std::tuple{!outcome.failures.empty(),
                      !outcome.doubts.empty() && outcome.failures.empty(),
                      !outcome.keeps_quorum(),
                      outcome.newly_missing(),
                      outage,
                      lost};
}

void widen(auto& range, const auto& other) {
    range = {std::min(range.first, other.first), std::max(range.second, other.second)};
}

// The job as a seed sees it that has left it alone.
JobOutcome unaffected(const JobOutcome& job) {
    return {.job = job.job,
            .before = job.before,
            .lowest = job.before,
            .running = job.before,
            .missing = job.missing_before,
            .missing_before = job.missing_before,
            .running_range = {job.before, job.before}};
}

}  // namespace

std::int64_t WhatIfOutcome::newly_missing() const {
    std::int64_t sum = 0;
    for (const JobOutcome& job : jobs) sum += job.newly_missing();
    return sum;
}

Survival WhatIfOutcome::verdict() const {
    if (failed_seeds == seeds) return Survival::fails;
    return failed_seeds == 0 && doubts.empty() ? Survival::survives : Survival::cannot_tell;
}

bool WhatIfOutcome::is_worse_than(const WhatIfOutcome& other) const {
    return std::pair{verdict(), badness(*this)} > std::pair{other.verdict(), badness(other)};
}

void WhatIfOutcome::merge(WhatIfOutcome other) {
    if (badness(other) > badness(*this)) std::swap(*this, other);
    seeds += other.seeds;
    release.merge(other.release);
    failed_seeds += other.failed_seeds;
    std::map<state::JobKey, JobOutcome> theirs;
    std::set<state::JobKey> ours;
    for (const JobOutcome& job : jobs) ours.insert(job.job);
    for (const JobOutcome& job : other.jobs) {
        theirs.emplace(job.job, job);
        if (!ours.contains(job.job)) jobs.push_back(unaffected(job));
    }
    for (JobOutcome& job : jobs) {
        const JobOutcome& same = theirs.try_emplace(job.job, unaffected(job)).first->second;
        // The worst seed of the case need not be the worst one of this job.
        if (job.reason.empty() && same.lowest < job.lowest) job.reason = same.reason;
        job.lowest = std::min(job.lowest, same.lowest);
        job.degraded_for = std::max(job.degraded_for, same.degraded_for);
        widen(job.running_range, same.running_range);
        widen(job.outage_range, same.outage_range);
    }
}

std::vector<JobOutcome> job_outcomes(const CaseRecord& record, bool keeps_quorum) {
    std::vector<JobOutcome> jobs;
    for (const state::JobPtr& job : record.after.jobs()) {
        auto one =
            views::is_parent(*job) ? outcome_of_parent(job, record) : outcome_of_job(job, record);
        if (!one) continue;
        if (!keeps_quorum && one->missing > 0) one->reason = "nothing is replaced without a quorum";
        jobs.push_back(std::move(*one));
    }
    std::ranges::stable_sort(jobs, std::greater{}, [](const JobOutcome& job) {
        return std::tuple{job.newly_missing(), job.outage, job.preempted, job.before - job.lowest};
    });
    return jobs;
}

std::string obstacle_of(const state::StateView& view, const state::JobKey& job) {
    return shortage_of(view, view.job(job), 0, views::Amounts::free).reason;
}

std::string job_label(const state::JobKey& job) {
    return job.namespace_ == "default" ? job.id : job.id + " (" + job.namespace_ + ")";
}

std::string whole_seconds(Duration time) {
    return duration_text(std::chrono::ceil<std::chrono::seconds>(time));
}

std::string down_sentence(const JobOutcome& job) {
    return "The job " + job_label(job.job) + " has been down for " +
           whole_seconds(job.down_before) + " before the change.";
}

}  // namespace drover::sim
