#include "sim/run/regions/rollout_checker.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "sim/model/access/messages.hpp"

namespace drover::sim {
namespace {

using model::access::has_word;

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
    int unfinished = 0;
    for (const schema::MultiregionRegion& other : job.multiregion().regions()) {
        is_earlier = is_earlier && other.name() != job.region();
        const std::string status = status_in(wan.find(other.name()), deployment);
        if (status == "failed" && (on_failure == "fail_all" || (on_failure.empty() && is_earlier)))
            return false;
        if (status == "blocked" || status == "successful" || status == "none") continue;
        if (deployment.status() == "pending" && (!is_earlier || status == "failed")) continue;
        ++unfinished;
        needs_operator |= status != "pending";
        names_cause |= deployment.status_description().contains(drover::quoted(other.name()));
    }
    const bool has_turn = deployment.status() == "pending" &&
                          unfinished < job.multiregion().strategy().max_parallel();
    return names_cause && needs_operator && !has_turn;
}

bool is_held_by_operator(const schema::Deployment& deployment) {
    return deployment.status() == "paused" ||
           std::ranges::any_of(deployment.task_groups(), [](const auto& group) {
               return group.desired_canaries() > 0 && !group.promoted() && !group.auto_promote();
           });
}

void judge_version(const SimulatedRegion& region, const schema::Job& job,
                   const std::string& fault) {
    region.world->judge("multiregion");
    if (fault.empty()) return;
    region.world->fail("multiregion", "version " + std::to_string(job.version()) + " of job " +
                                          job.id() + " " + fault);
}

std::string copy_fault(const SharedJob& shared, const std::string& region,
                       const schema::Job& copy) {
    const auto& regions = shared.multiregion.regions();
    const auto own = std::ranges::find(regions, region, &schema::MultiregionRegion::name);
    if (own == regions.end() || copy.region() != region) return "is in the wrong region";
    const auto count = static_cast<std::int32_t>(shared.load.count);
    if (copy.task_groups(0).count() != (count != 0 ? count : own->has_count() ? own->count() : 1))
        return "has the wrong count";
    if (copy.datacenters_size() != 1 ||
        copy.datacenters(0) != (own->datacenters().empty() ? "*" : own->datacenters(0)))
        return "has the wrong datacenters";
    if (copy.node_pool() != (own->node_pool().empty() ? shared.load.pool : own->node_pool()))
        return "has the wrong node pool";
    auto meta = model::access::as_map(own->meta());
    meta.insert(shared.meta.begin(), shared.meta.end());
    return model::access::as_map(copy.meta()) == meta ? "" : "has the wrong meta";
}

// This includes replacements and updates in place.
void check_nothing_placed(const SimulatedRegion& region, const schema::Job& job) {
    bool is_placed = false;
    for (const auto& row : region.latest.allocations_of({job.namespace_(), job.id()}))
        is_placed |= row->job->job_modify_index() == job.job_modify_index();
    judge_version(region, job, is_placed ? "is placed before its turn" : "");
}

}  // namespace

void MultiregionChecker::state_changed(const SimulatedRegion& region, std::uint64_t since) {
    const state::StateView& view = region.latest;
    for (const SharedJob& shared : scenario_.jobs) {
        const state::JobKey key{shared.load.namespace_, shared.load.id};
        for (const state::JobPtr& job : view.job_versions(key)) {
            if (job->job_modify_index() > since) check_copy(region, shared, *job);
        }
        for (const state::DeploymentPtr& deployment : view.deployments_of(key)) {
            const state::JobPtr job = job_of_rollout(region, *deployment);
            if (!deployment->is_multiregion() || !job) continue;
            if (deployment->modify_index() > since) check_deployment(region, *job, *deployment);
            if (deployment->status() == "pending" &&
                view.table_index(state::Table::allocations) > since)
                check_nothing_placed(region, *job);
        }
    }
}

void MultiregionChecker::check_copy(const SimulatedRegion& region, const SharedJob& shared,
                                    const schema::Job& job) {
    const schema::MultiregionRollout& own = job.multiregion().rollout();
    // A region makes further versions by itself when it stops, scales or rolls back the job.
    if (own.id().empty() || job.version() != own.version()) return;
    judge_version(region, job, copy_fault(shared, region.name(), job));
    Rollout& rollout = rollouts_.try_emplace(own.id(), Rollout{job.version()}).first->second;
    if (rollout.version != job.version())
        judge_version(region, job, "has another number elsewhere");
    const auto deploys = [](const auto& group) {
        return group.count() > 0 && group.update().max_parallel() > 0;
    };
    if (std::ranges::none_of(job.task_groups(), deploys)) rollout.complete.insert(region.name());
}

void MultiregionChecker::check_deployment(const SimulatedRegion& region, const schema::Job& job,
                                          const schema::Deployment& deployment) {
    Rollout& rollout = rollouts_[deployment.rollout_id()];
    if (has_word("blocked successful", deployment.status())) rollout.complete.insert(region.name());
    if (deployment.status() == "failed") rollout.failed.insert(region.name());
    judge_version(region, job, turn_fault(job, deployment));
    judge_version(region, job, end_fault(job, deployment));
}

std::string MultiregionChecker::turn_fault(const schema::Job& job,
                                           const schema::Deployment& deployment) const {
    const Rollout& rollout = rollouts_.at(deployment.rollout_id());
    const schema::MultiregionStrategy& strategy = job.multiregion().strategy();
    int earlier = 0, unfinished = 0;
    for (const schema::MultiregionRegion& other : job.multiregion().regions()) {
        if (other.name() == job.region()) break;
        ++earlier;
        const bool is_passed =
            strategy.on_failure() == "fail_local" && rollout.failed.contains(other.name());
        if (!is_passed && !rollout.complete.contains(other.name())) ++unfinished;
    }
    const int limit =
        strategy.max_parallel() > 0 ? strategy.max_parallel() : job.multiregion().regions_size();
    if (deployment.status() == "pending")
        return earlier < limit ? "waits although it is its turn" : "";
    if (has_word("running blocked", deployment.status()) && unfinished >= limit)
        return "deploys before its turn";
    const auto runs = [&](const SimulatedRegion& one) {
        return status_in(&one, deployment) == "running";
    };
    return std::ranges::count_if(wan_.regions, runs) > limit ? "runs in too many regions at once"
                                                             : "";
}

std::string MultiregionChecker::end_fault(const schema::Job& job,
                                          const schema::Deployment& deployment) const {
    const Rollout& rollout = rollouts_.at(deployment.rollout_id());
    if (deployment.status() == "successful" &&
        !history_.unblocked_rollouts.contains(deployment.rollout_id()) &&
        std::ssize(rollout.complete) < job.multiregion().regions_size())
        return "has succeeded before all regions are complete";
    if (!deployment.status_description().starts_with("Failed because of a failure in region"))
        return {};
    const std::string& on_failure = job.multiregion().strategy().on_failure();
    for (const schema::MultiregionRegion& other : job.multiregion().regions()) {
        const bool is_own = other.name() == job.region();
        if (on_failure == "fail_local" || (on_failure.empty() && is_own)) break;
        if (!is_own && rollout.failed.contains(other.name())) return {};
    }
    return "has failed because of another region, against its on_failure";
}

std::string unexplained_rollout(const Wan& wan) {
    for (const SimulatedRegion& region : wan.regions) {
        for (const auto& deployment : region.latest.deployments()) {
            const state::JobPtr job = job_of_rollout(region, *deployment);
            if (has_word("successful failed cancelled", deployment->status()) ||
                (job && !job->has_multiregion()))
                continue;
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
