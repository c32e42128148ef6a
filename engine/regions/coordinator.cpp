#include "engine/regions/coordinator.hpp"

#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::regions {
namespace {

constexpr Duration poll_interval = std::chrono::seconds{1};

// Returns null if the job has a newer version.
state::JobPtr deployed_job(const state::StateView& view, const schema::Deployment& deployment) {
    state::JobPtr job = view.job({deployment.namespace_(), deployment.job_id()});
    return job && job->version() == deployment.job_version() ? job : nullptr;
}

}  // namespace

void Coordinator::step() {
    if (!context_.leads) return watches_.clear();
    if (context_.now < next_round_ || context_.region() == nullptr) return;
    next_round_ = context_.now + poll_interval;
    std::map<std::string, Watch> before = std::exchange(watches_, {});
    std::map<std::string, schema::RegionRollouts> queries;
    const auto& active = context_.view->tables().derived.active_deployments;
    for (auto at = active.first(); !at.at_end(); at.next()) {
        const state::DeploymentPtr deployment = context_.view->deployment(at.key().id);
        const std::string& id = deployment->rollout_id();
        if (id.empty()) continue;
        advance(watches_[id] = {at.key().id, std::move(before[id].progress)});
        const state::JobPtr job = deployed_job(*context_.view, *deployment);
        if (!job) continue;
        for (const schema::MultiregionRegion& region : job->multiregion().regions()) {
            if (region.name() == job->region()) continue;
            schema::RegionRollout& rollout = *queries[region.name()].add_rollouts();
            rollout.set_namespace_(job->namespace_());
            rollout.set_job_id(job->id());
            rollout.set_rollout_id(id);
            rollout.set_version(job->version());
        }
    }
    for (const auto& [region, rollouts] : queries) poll(region, rollouts);
}

void Coordinator::poll(const std::string& region, const schema::RegionRollouts& rollouts) {
    if (!polling_.insert(region).second) return;
    schema::Request request;
    *request.mutable_query()->mutable_rollouts() = rollouts;
    forwarder_.send_to(region, std::move(request), [=, this](const ResponsePtr& response) {
        polling_.erase(region);
        const bool has_failed = response->has_failure();
        for (const auto& rollout : (has_failed ? rollouts : response->rollouts()).rollouts()) {
            const auto watch = watches_.find(rollout.rollout_id());
            if (watch == watches_.end()) continue;
            PeerProgress& peer = watch->second.progress[region];
            peer.is_unreachable = has_failed;
            if (!has_failed) peer.state = rollout.state();
            advance(watch->second);
        }
    });
}

void Coordinator::advance(const Watch& watch) {
    const state::DeploymentPtr deployment = context_.view->deployment(watch.deployment);
    if (!deployment || !schema::is_active(*deployment) || writing_.contains(watch.deployment))
        return;
    std::optional<schema::DeploymentStatusUpdate> update;
    if (const state::JobPtr job = deployed_job(*context_.view, *deployment)) {
        update = next_status(*job, *deployment, watch.progress);
    } else if (context_.view->latest_deployment({deployment->namespace_(), deployment->job_id()}) !=
               deployment) {
        // The scheduler cancels only a job's latest deployment.
        update = scheduler::status_update(*deployment, "cancelled",
                                          "Cancelled due to newer version of job");
    }
    if (!update) return;
    schema::Request request;
    *request.mutable_advance_deployment() = std::move(*update);
    writing_.insert(watch.deployment);
    forwarder_.send_as_server(std::move(request), [this, id = watch.deployment](
                                                      const ResponsePtr&) { writing_.erase(id); });
}

}  // namespace drover::regions
