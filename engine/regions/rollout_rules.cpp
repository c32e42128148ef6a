#include "engine/regions/rollout_rules.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/quoted.hpp"
#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::regions {
namespace {

using State = schema::RegionRollout;

struct Peer : PeerProgress {
    std::string name;
    bool is_earlier{};

    [[nodiscard]] bool is_done() const {
        return state == State::DONE || state == State::SUCCESSFUL;
    }
};

struct Decision {
    std::string status, description;
};

std::string waiting_text(const Peer& peer, const std::string& command) {
    const std::string waits = "waiting for region " + drover::quoted(peer.name);
    const std::string remedy = "; run the job again, or use `deployment " + command + "`";
    if (peer.state == State::FAILED) return waits + ", where the deployment failed" + remedy;
    if (peer.state == State::CANCELLED)
        return waits + ", where the job was stopped or changed" + remedy;
    if (peer.is_unreachable) return waits + ", which does not answer";
    if (peer.state == State::ABSENT) return waits + ", which does not have this version yet";
    return peer.state == State::PENDING ? waits + " to start" : waits;
}

// A region counts only the regions before it. Their progress never goes back, so at most
// max_parallel regions run, however old the reports are.
Decision decide_pending(const schema::Job& job, schema::Deployment deployment,
                        std::vector<Peer> peers) {
    std::erase_if(peers, [](const Peer& peer) {
        return !peer.is_earlier || peer.is_done() || peer.state == State::FAILED;
    });
    if (!peers.empty() && std::ssize(peers) >= job.multiregion().strategy().max_parallel())
        return {"pending", "Deployment is pending, " + waiting_text(peers.front(), "resume")};
    deployment.set_status_description("Deployment is running");
    scheduler::describe_new_deployment(deployment);
    return {"running", deployment.status_description()};
}

// A successful region has seen all others complete, or an operator has unblocked it.
Decision decide_blocked(const std::vector<Peer>& peers) {
    const auto unfinished = std::ranges::find_if_not(peers, &Peer::is_done);
    if (unfinished == peers.end() ||
        std::ranges::count(peers, State::SUCCESSFUL, &Peer::state) != 0)
        return {"successful", "Deployment completed successfully"};
    return {"blocked", "Deployment is complete but " + waiting_text(*unfinished, "unblock")};
}

Decision decide(const schema::Job& job, const schema::Deployment& deployment,
                const std::vector<Peer>& peers) {
    const std::string& on_failure = job.multiregion().strategy().on_failure();
    for (const Peer& peer : peers) {
        const bool spreads = on_failure == "fail_all" || (on_failure.empty() && peer.is_earlier);
        if (peer.state == State::FAILED && spreads)
            return {"failed", "Failed because of a failure in region " + drover::quoted(peer.name)};
    }
    if (status_of(deployment) == schema::DeploymentStatus::pending)
        return decide_pending(job, deployment, peers);
    if (status_of(deployment) == schema::DeploymentStatus::blocked) return decide_blocked(peers);
    return {deployment.status(), deployment.status_description()};
}

}  // namespace

std::optional<schema::DeploymentStatusUpdate> next_status(const schema::Job& job,
                                                          const schema::Deployment& deployment,
                                                          const ProgressByRegion& progress) {
    std::vector<Peer> peers;
    bool is_earlier = true;
    for (const schema::MultiregionRegion& region : job.multiregion().regions()) {
        if (region.name() == job.region()) {
            is_earlier = false;
            continue;
        }
        const auto known = progress.find(region.name());
        peers.push_back(
            {known != progress.end() ? known->second : PeerProgress{}, region.name(), is_earlier});
    }
    const auto [status, description] = decide(job, deployment, peers);
    if (status == deployment.status() && description == deployment.status_description())
        return std::nullopt;
    auto update = scheduler::status_update(deployment, status.c_str(), description.c_str());
    update.set_expected_status(deployment.status());
    return update;
}

}  // namespace drover::regions
