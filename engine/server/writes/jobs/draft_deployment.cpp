// Requests about deployments. See draft.hpp.
#include <algorithm>
#include <utility>

#include "engine/control/watchers/rollback.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/server/writes/draft.hpp"

namespace drover::server {
namespace {

// Programs compare the whole text, as python-nomad's tests do.
const char* too_late_for(schema::UpdateDeploymentRequest::Action action) {
    switch (action) {
        case schema::UpdateDeploymentRequest::FAIL:
            return "can't fail terminal deployment";
        case schema::UpdateDeploymentRequest::PAUSE:
            return "can't pause terminal deployment";
        case schema::UpdateDeploymentRequest::RESUME:
            return "can't resume terminal deployment";
        case schema::UpdateDeploymentRequest::PROMOTE:
            return "can't promote terminal deployment";
        case schema::UpdateDeploymentRequest::UNBLOCK:
            return "can't unblock terminal deployment";
        default:
            return "can't set health of allocations for a terminal deployment";
    }
}

bool any_auto_revert(const schema::Deployment& deployment) {
    return std::any_of(deployment.task_groups().begin(), deployment.task_groups().end(),
                       [](const auto& group) { return group.auto_revert(); });
}

// Whether one of those that an operator calls unhealthy is of a group that goes back by itself, and
// there is something to go back to.
bool reverts_for(const state::StateView& view, const schema::Deployment& deployment,
                 const google::protobuf::RepeatedPtrField<std::string>& unhealthy) {
    if (!control::has_stable_version(view, deployment)) return false;
    return std::ranges::any_of(unhealthy, [&](const std::string& id) {
        const state::AllocationPtr row = view.allocation(state::to_uuid(id));
        return row && std::ranges::any_of(deployment.task_groups(), [&](const auto& group) {
                   return group.auto_revert() && group.group() == row->body.task_group();
               });
    });
}

void set_status(schema::DeploymentChange& change, const schema::Deployment& deployment,
                const char* status, const char* description) {
    change.mutable_status()->set_deployment_id(deployment.id());
    change.mutable_status()->set_status(status);
    change.mutable_status()->set_description(description);
}

void fill(schema::DeploymentChange& change, const DraftContext& context,
          const schema::Deployment& deployment) {
    const auto& request = context.request.update_deployment();
    switch (request.action()) {
        case schema::UpdateDeploymentRequest::FAIL:
            return control::fill_failure(change, context.view, deployment,
                                         "Deployment marked as failed", any_auto_revert(deployment),
                                         context.mint);
        case schema::UpdateDeploymentRequest::PAUSE:
            return set_status(change, deployment, "paused", "Deployment is paused");
        case schema::UpdateDeploymentRequest::UNBLOCK:
            change.mutable_status()->set_expected_status("blocked");
            return set_status(change, deployment, "successful", "Deployment was unblocked");
        case schema::UpdateDeploymentRequest::RESUME:
            set_status(change, deployment, "running", "Deployment is running");
            break;
        case schema::UpdateDeploymentRequest::PROMOTE:
            change.set_promote_all(request.groups().empty());
            *change.mutable_promoted_groups() = request.groups();
            break;
        case schema::UpdateDeploymentRequest::SET_HEALTH:
            if (const auto& unhealthy = request.unhealthy_allocation_ids(); !unhealthy.empty()) {
                control::fill_failure(
                    change, context.view, deployment, "Failed due to unhealthy allocations",
                    reverts_for(context.view, deployment, unhealthy), context.mint);
            }
            *change.mutable_healthy_allocation_ids() = request.healthy_allocation_ids();
            *change.mutable_unhealthy_allocation_ids() = request.unhealthy_allocation_ids();
            break;
        default:
            break;
    }
    const state::JobPtr job = context.view.job({deployment.namespace_(), deployment.job_id()});
    if (job && !change.has_evaluation()) {
        *change.mutable_evaluation() =
            control::deployment_evaluation(deployment, *job, context.mint);
    }
}

}  // namespace

Result<Draft> draft_update_deployment(const DraftContext& context) {
    const auto& request = context.request.update_deployment();
    const Uuid id = state::to_uuid(request.deployment_id());
    const state::DeploymentPtr deployment = context.view.deployment(id);
    if (!deployment) return fail(Errc::not_found, "deployment not found: " + id.text());
    if (has_ended(*deployment)) return fail(Errc::invalid_argument, too_late_for(request.action()));
    if (request.action() == schema::UpdateDeploymentRequest::UNBLOCK &&
        deployment->status() != "blocked") {
        return fail(Errc::invalid_argument,
                    "deployment " + id.text() + " is " + deployment->status() +
                        ": only a blocked deployment can be unblocked");
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_deployment();
    body.set_deployment_id(deployment->id());
    fill(body, context, *deployment);
    return Draft{sealed(std::move(entry))};
}

}  // namespace drover::server
