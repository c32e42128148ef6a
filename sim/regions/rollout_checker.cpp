// See rollout_checker.hpp.
#include "sim/regions/rollout_checker.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/scheduler/reconcile/deployment.hpp"

namespace drover::sim {
namespace {

// Returns the status of the rollout's deployment in the region, "absent" if the region does not run
// that version, or "none" if it runs it without a deployment.
std::string status_in(const SimulatedRegion* region, const schema::Deployment& ours) {
    if (region == nullptr) return "absent";
    const state::JobKey key{ours.namespace_(), ours.job_id()};
    for (const state::DeploymentPtr& one : region->latest.deployments_of(key)) {
        if (one->rollout_id() == ours.rollout_id()) return one->status();
    }
    const state::JobPtr job = region->latest.job(key);
    const bool runs_it = job && job->version() == ours.job_version() &&
                         job->multiregion().rollout().id() == ours.rollout_id();
    return runs_it ? "none" : "absent";
}

state::JobPtr job_of_rollout(const SimulatedRegion& region, const schema::Deployment& deployment) {
    return region.latest.job_version({deployment.namespace_(), deployment.job_id()},
                                     deployment.job_version());
}

// A wait is explained if the description names a region that is not complete, and if some region
// needs an operator.
bool is_explained(const Wan& wan, const schema::Job& job, const schema::Deployment& deployment) {
    const std::string& on_failure = job.multiregion().strategy().on_failure();
    bool names_cause = false, needs_operator = false, is_earlier = true;
    for (const schema::MultiregionRegion& other : job.multiregion().regions()) {
        is_earlier = is_earlier && other.name() != job.region();
        const std::string status = status_in(wan.find(other.name()), deployment);
        if (status == "failed" && (on_failure == "fail_all" || (on_failure.empty() && is_earlier)))
            return false;
        if (status == "blocked" || status == "successful" || status == "none") continue;
        if (deployment.status() == "pending" && (!is_earlier || status == "failed")) continue;
        needs_operator |= status != "pending";
        names_cause |=
            deployment.status_description().find(drover::quoted(other.name())) != std::string::npos;
    }
    return names_cause && needs_operator;
}

bool is_held_by_operator(const schema::Deployment& deployment) {
    return deployment.status() == "paused" ||
           std::ranges::any_of(deployment.task_groups(), [](const auto& group) {
               return scheduler::awaits_promotion(group) && !group.auto_promote();
           });
}

}  // namespace

void check_rollouts(const Wan& wan, const RegionHistory& history, const SimulatedRegion& region) {
    for (const auto& deployment : region.latest.deployments()) {
        const state::JobPtr job = job_of_rollout(region, *deployment);
        if (!deployment->is_multiregion() || !job) continue;
        const auto violate = [&](const std::string& what) {
            region.world->fail("multiregion", "version " + std::to_string(job->version()) +
                                                  " of job " + job->id() + " " + what);
        };
        std::map<std::string, int> count;
        for (const SimulatedRegion& other : wan.regions) ++count[status_in(&other, *deployment)];
        const std::int32_t limit = job->multiregion().strategy().max_parallel();
        if (limit > 0 && count["running"] > limit) violate("runs in too many regions at once");
        if (deployment->status() == "successful" && count["running"] + count["pending"] > 0 &&
            !history.unblocked_jobs.contains(job->id()))
            violate("has succeeded before all regions are complete");
        if (deployment->status() != "pending") continue;
        if (!region.latest.allocations_by_deployment(state::to_uuid(deployment->id())).empty())
            violate("is placed before its turn");
    }
}

std::string unexplained_rollout(const Wan& wan) {
    for (const SimulatedRegion& region : wan.regions) {
        for (const auto& deployment : region.latest.deployments()) {
            const state::JobPtr job = job_of_rollout(region, *deployment);
            if (!scheduler::is_active(*deployment) || (job && !job->has_multiregion())) continue;
            const bool waits =
                deployment->status() == "pending" || deployment->status() == "blocked";
            if (waits ? job && is_explained(wan, *job, *deployment)
                      : is_held_by_operator(*deployment))
                continue;
            return "version " + std::to_string(deployment->job_version()) + " of job " +
                   deployment->job_id() + " is " + deployment->status() + " in region " +
                   region.name() + ": " + deployment->status_description();
        }
    }
    return {};
}

}  // namespace drover::sim
