#include "engine/control/watchers/lack_of_room.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/control/watchers/rollback.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/future_times.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::control {
namespace {

// An evaluation stays blocked after another one has placed its work, so the summary must agree.
bool has_unplaced_work(const state::StateView& view, const state::JobKey& job) {
    const state::JobSummaryPtr summary = view.job_summary(job);
    return summary &&
           std::ranges::any_of(summary->summary(),
                               [](auto& group) { return group.queued() > 0; }) &&
           std::ranges::any_of(view.waiting_evaluations_of(job), [](const auto& one) {
               return status_of(*one) == schema::EvaluationStatus::blocked;
           });
}

bool is_unproven(const state::AllocationPtr& row) {
    return !row->server_terminal() && row->body.next_allocation().empty() &&
           !row->body.deployment_status().healthy();
}

bool differs_only_in_counts(const schema::Job& job, schema::Job stable) {
    if (job.task_groups_size() != stable.task_groups_size()) return false;
    for (int i = 0; i < job.task_groups_size(); ++i)
        stable.mutable_task_groups(i)->set_count(job.task_groups(i).count());
    return same_specification(job, stable);
}

}  // namespace

std::optional<Duration> time_left_after_wait(const state::StateView& view,
                                             const schema::Deployment& deployment, Members members,
                                             WallTime now) {
    const bool waits = has_unplaced_work(view, {deployment.namespace_(), deployment.job_id()});
    std::optional<Duration> longest;
    for (const state::AllocationPtr& row : members) {
        // A crash loop must not extend the deadline.
        if (row->terminal() || row->body.deployment_status().has_healthy() ||
            row->body.has_reschedule_tracker())
            continue;
        const auto* const group =
            state::row_of_group(deployment.task_groups(), row->body.task_group());
        const auto placed_by = view.evaluation(state::to_uuid(row->body.eval_id()));
        const WallTime placed{row->body.create_time()};
        if (group == nullptr || state::is_in_future(placed, now) ||
            !(waits || (placed_by && placed_by->triggered_by() == "queued-allocs")))
            continue;
        const Duration left = saturating_add(placed - now, Duration{group->progress_deadline()});
        if (left > longest.value_or(Duration{})) longest = left;
    }
    return longest;
}

RoomVerdict judge_lack_of_room(const state::StateView& view, const schema::Job& job,
                               const schema::Deployment& deployment, Members members,
                               bool auto_reverts) {
    // The other regions act on the failure of a multiregion deployment.
    if (type_of(job) != schema::JobType::service || job.version() != deployment.job_version() ||
        deployment.is_multiregion() || !has_unplaced_work(view, state::key_of(job)) ||
        std::ranges::any_of(members, is_unproven))
        return RoomVerdict::fails;
    // To revert a higher count would only cancel the work that waits.
    if (const state::JobPtr stable = auto_reverts ? rollback_of(view, deployment).job : nullptr;
        stable && !differs_only_in_counts(job, *stable))
        return RoomVerdict::fails;
    const bool has_canaries = std::ranges::any_of(members, [](const state::AllocationPtr& row) {
        return !row->terminal() && row->body.deployment_status().canary();
    });
    return has_canaries ? RoomVerdict::keeps_going : RoomVerdict::resumes;
}

}  // namespace drover::control
