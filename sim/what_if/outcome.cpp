// See outcome.hpp.
#include "sim/what_if/outcome.hpp"

#include <algorithm>

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/views/diagnosis.hpp"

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
    for (auto at = history.changes.begin(); at != history.changes.end();) {
        const auto [time, count] = *at++;
        job.instances[time - began] = count;
        job.lowest = std::min(job.lowest, count);
        if (count < enough)
            job.degraded_for += (at == history.changes.end() ? end : at->first) - time;
    }
    job.recovers = job.running >= enough;
}

auto badness(const WhatIfOutcome& outcome) {
    std::int64_t lost = 0;
    for (const JobOutcome& job : outcome.jobs) lost += job.before - job.lowest;
    return std::tuple{!outcome.keeps_quorum(), outcome.newly_missing(), !outcome.has_settled, lost};
}

}  // namespace

std::int64_t WhatIfOutcome::newly_missing() const {
    std::int64_t sum = 0;
    for (const JobOutcome& job : jobs) sum += job.newly_missing();
    return sum;
}

bool WhatIfOutcome::is_worse_than(const WhatIfOutcome& other) const {
    return badness(*this) > badness(other);
}

void add_job_outcomes(WhatIfOutcome& outcome, const Instances& instances, Instant began,
                      const state::StateView& before, const state::StateView& after) {
    for (const state::JobPtr& job : after.jobs()) {
        const state::JobKey key = state::key_of(*job);
        if (!job->parent_id().empty() && !before.job(key)) continue;  // a later periodic launch
        const Instances::History history = instances.of(key);
        if (history.changes.empty() && !was_evaluated_after(after, key, before.applied_index()))
            continue;
        const Shortage now = shortage_of(after, job, history.latest(), views::Amounts::free);
        const Shortage then =
            shortage_of(before, before.job(key), history.before, views::Amounts::none);
        if (history.changes.empty() && now.missing == then.missing) continue;
        JobOutcome one{key,         history.before, history.before, history.latest(),
                       now.missing, then.missing,   now.blocked};
        one.reason = outcome.keeps_quorum() || now.missing == 0
                         ? now.reason
                         : "nothing is replaced without a quorum";
        if (one.reason.empty() && one.missing > 0) one.reason = "its instances are not replaced";
        for (const auto& row : after.allocations_of(key)) {
            const auto old = before.allocation(row->id);
            if (row->desired_status == state::DesiredStatus::evict && !(old && old->terminal()))
                ++one.preempted;
        }
        add_history(one, history, began, began + outcome.time);
        outcome.jobs.push_back(std::move(one));
    }
    std::ranges::stable_sort(outcome.jobs, std::greater{}, [](const JobOutcome& job) {
        return std::tuple{job.newly_missing(), job.preempted, job.before - job.lowest};
    });
}

}  // namespace drover::sim
