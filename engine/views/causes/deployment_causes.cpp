#include "engine/views/causes/deployment_causes.hpp"

#include <algorithm>

#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/waits/wait.hpp"

namespace drover::views {
namespace {

Cause halted_deployment(const schema::Job& job, const schema::Deployment& deployment,
                        Cause::Severity severity, WaitKind kind, const std::string& text,
                        Remedy remedy) {
    return make_cause(
        severity, kind == WaitKind::promotion ? Cause::PROMOTION : Cause::DEPLOYMENT,
        job_wait(job, {}, 0,
                 {.kind = kind,
                  .reason = text,
                  .remedy = std::move(remedy),
                  .since = WallTime{deployment.modify_time()},
                  .subject = "version " + std::to_string(job.version()) + " of " + job.id()}));
}

Wait canary_wait(const schema::Job& job, const schema::Deployment& deployment) {
    std::int64_t deadline = 0;
    for (const schema::DeploymentState& group : deployment.task_groups())
        deadline = std::max(deadline, group.require_progress_by());
    return job_wait(
        job, {}, 0,
        {.kind = WaitKind::deployment,
         .reason = "waits for its canaries to be healthy before it adds the missing instances",
         .remedy = remedies::on_deployment(deployment, "fail", "gives up the new version"),
         .since = WallTime{deployment.create_time()},
         .until = WallTime{deadline},
         .subject = "version " + std::to_string(job.version()) + " of " + job.id()});
}

// The deployment's own count keeps canaries that have ended since, which a promotion does not.
std::int64_t live_healthy_canaries(const state::StateView& view,
                                   const schema::DeploymentState& group) {
    return std::ranges::count_if(group.placed_canaries(), [&](const std::string& id) {
        const state::AllocationPtr row = view.allocation(state::to_uuid(id));
        return row && !row->terminal() && row->body.deployment_status().healthy();
    });
}

}  // namespace

std::optional<Cause> deployment_cause(const state::StateView& view, const state::JobPtr& job) {
    const state::DeploymentPtr deployment = view.latest_deployment(state::key_of(*job));
    if (!deployment || deployment->job_create_index() != job->create_index() ||
        deployment->job_version() != job->version())
        return std::nullopt;
    using enum schema::DeploymentStatus;
    const auto status = status_of(*deployment);
    if (status.is_any_of(successful, cancelled)) return std::nullopt;
    // A later deployment has completed the version, and was collected.
    if (scheduler::has_lacked_room(*deployment) && job->stable()) return std::nullopt;
    std::int64_t healthy = 0, desired = 0, canaries = 0;
    bool are_canaries_healthy = true, promotes_itself = true, is_health_manual = false;
    for (const schema::DeploymentState& group : deployment->task_groups()) {
        healthy += group.healthy_allocs();
        desired += group.desired_total();
        const schema::TaskGroup* const spec = state::indexed_group(job, group.group());
        if (spec != nullptr && spec->update().health_check() == "manual" &&
            group.placed_allocs() > group.healthy_allocs())
            is_health_manual = true;
        if (group.desired_canaries() == 0 || group.promoted()) continue;
        canaries += group.desired_canaries();
        are_canaries_healthy =
            are_canaries_healthy && live_healthy_canaries(view, group) >= group.desired_canaries();
        promotes_itself = promotes_itself && group.auto_promote();
    }
    const std::string version = "version " + std::to_string(job->version());
    const std::string progress =
        std::to_string(healthy) + " of " + std::to_string(desired) + " healthy";
    const std::string failure = "the deployment of " + version + " ended with " + progress + ": " +
                                deployment->status_description();
    // It holds nothing back. The wait is that of the blocked evaluation.
    if (scheduler::has_lacked_room(*deployment) &&
        !view.waiting_evaluations_of(state::key_of(*job)).empty())
        return make_cause(Cause::FAILING, Cause::DEPLOYMENT, failure);
    if (status == failed)
        return halted_deployment(*job, *deployment, Cause::FAILING, WaitKind::deployment, failure,
                                 remedies::leave_failed_version(view, *job));
    const auto waiting = [&](const std::string& text, const char* action, const char* effect,
                             WaitKind kind = WaitKind::deployment) {
        return halted_deployment(*job, *deployment, Cause::WAITING, kind, text,
                                 remedies::on_deployment(*deployment, action, effect));
    };
    if (status == pending)
        return waiting(deployment->status_description(), "fail", "gives up the new version");
    if (status == blocked)
        return waiting(deployment->status_description(), "unblock",
                       "completes it without the other regions");
    if (status == paused)
        return waiting("the deployment is paused with " + progress, "resume", "continues it");
    if (canaries > 0 && are_canaries_healthy && !promotes_itself)
        return waiting("waits for promotion; " + std::to_string(canaries) +
                           (canaries == 1 ? " canary is" : " canaries are") + " healthy",
                       "promote", "updates the other instances", WaitKind::promotion);
    if (is_health_manual)
        return waiting("waits to be marked healthy by hand; " + progress, "fail",
                       "gives up the new version");
    Cause cause =
        make_cause(Cause::UPDATING, Cause::DEPLOYMENT, "deploys " + version + "; " + progress);
    if (canaries > 0) *cause.mutable_wait() = canary_wait(*job, *deployment);
    return cause;
}

}  // namespace drover::views
