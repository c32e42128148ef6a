// What each write needs.
#include "engine/acl/rules.hpp"
#include "engine/base/quoted.hpp"

namespace drover::acl {
namespace {

using Request = schema::Request;

// A job names its own namespace, and the request's counts only where it names none.
std::string_view namespace_for_job(const Case& asked, const schema::Job& job) {
    return job.namespace_().empty() ? asked.own_namespace() : job.namespace_();
}

Lack for_job(const Case& asked, const schema::Job& job, NamespaceCapability capability) {
    const std::string_view space = namespace_for_job(asked, job);
    if (Lack lack = asked.in(space, capability); !lack.empty()) return lack;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::VolumeRequest& volume : group.volumes()) {
            if (volume.type() == "csi") {
                Lack lack = asked.in(space, NamespaceCapability::csi_mount_volume);
                if (!lack.empty()) return lack;
                continue;
            }
            const bool only_reads = volume.read_only();
            if (asked.caller.permissions->allows_host_volume(
                    volume.source(), only_reads ? HostVolumeCapability::mount_readonly
                                                : HostVolumeCapability::mount_readwrite))
                continue;
            return std::string{"the capability \"mount-"} +
                   (only_reads ? "readonly" : "readwrite") + "\" for host volume " +
                   quoted(volume.source());
        }
    }
    return {};
}

// The earlier version may mount volumes that the present one does not.
Lack for_revert(const Case& asked, const schema::RevertJobRequest& revert) {
    constexpr auto capability = NamespaceCapability::revert_job;
    const state::JobPtr earlier = asked.view.job_version(
        {std::string{asked.own_namespace()}, revert.job_id()}, revert.version());
    return earlier ? for_job(asked, *earlier, capability) : asked.here(capability);
}

// Only a caller who could rewrite a group's scaling policy may go beyond its limits.
Lack for_scale(const Case& asked, const schema::ScaleJobRequest& scale) {
    Lack lack = asked.here(NamespaceCapability::scale_job);
    if (!lack.empty() || !scale.policy_override() || scale.only_note()) return lack;
    const state::JobPtr job = asked.view.job({std::string{asked.own_namespace()}, scale.job_id()});
    if (!job) return {};
    for (const schema::TaskGroup& group : job->task_groups()) {
        const schema::ScalingPolicy& limits = group.scaling();
        const bool is_beyond = (limits.has_max() && scale.count() > limits.max()) ||
                               (limits.has_min() && scale.count() < limits.min());
        if (group.name() == scale.group() && is_beyond)
            return asked.here(NamespaceCapability::register_job);
    }
    return {};
}

NamespaceCapability capability_for(schema::UpdateDeploymentRequest::Action action) {
    switch (action) {
        case schema::UpdateDeploymentRequest::FAIL:
            return NamespaceCapability::fail_deployment;
        case schema::UpdateDeploymentRequest::PAUSE:
        case schema::UpdateDeploymentRequest::RESUME:
            return NamespaceCapability::pause_deployment;
        case schema::UpdateDeploymentRequest::PROMOTE:
            return NamespaceCapability::promote_deployment;
        case schema::UpdateDeploymentRequest::SET_HEALTH:
            return NamespaceCapability::set_alloc_health_deployment;
        default:
            return NamespaceCapability::submit_job;
    }
}

Lack for_acl(const Case& asked, const schema::AclChange& change) {
    // The first is allowed once, and the second brings a secret of its own.
    if (change.has_bootstrap() || change.has_exchange_one_time_token()) return {};
    const bool is_for_own_token =
        change.has_put_one_time_token() && asked.caller.kind == Caller::Kind::token;
    return is_for_own_token ? Lack{} : Case::management();
}

Lack for_variable(const Case& asked, const schema::VariableChange& change) {
    if (change.operation() == schema::VariableChange::REKEY) return Case::management();
    const schema::Variable& variable = change.variable();
    const bool removes = change.operation() == schema::VariableChange::REMOVE;
    return asked.of_variable(
        variable.namespace_().empty() ? asked.own_namespace() : variable.namespace_(),
        variable.path(), removes ? VariableCapability::destroy : VariableCapability::write);
}

Lack for_root_key(const Case& asked, const schema::RootKeyChange& change) {
    if (change.has_add()) return asked.as_operator(OperatorCapability::keyring_rotate);
    if (change.has_remove()) return asked.as_operator(OperatorCapability::keyring_delete);
    return Case::management();
}

}  // namespace

Lack lack_for_write(const Case& asked) {
    using enum NamespaceCapability;
    const Request& request = asked.request;
    switch (request.body_case()) {
        case Request::kRegisterJob:
            return for_job(asked, request.register_job().job(), register_job);
        case Request::kPlanJob:
            // A plan mounts nothing, so it needs no permission for the job's volumes.
            return asked.in(namespace_for_job(asked, request.plan_job().job()), plan_job);
        case Request::kRevertJob:
            return for_revert(asked, request.revert_job());
        case Request::kDeregisterJob:
            return asked.here(request.deregister_job().purge() ? purge_job : deregister_job);
        case Request::kScaleJob:
            return for_scale(asked, request.scale_job());
        case Request::kStopAllocation:
            return asked.of_allocation(request.stop_allocation().allocation_id(), alloc_lifecycle);
        case Request::kUpdateDeployment:
            return asked.of_deployment(request.update_deployment().deployment_id(),
                                       capability_for(request.update_deployment().action()));
        case Request::kUpsertNodePool:
            return asked.of_pool(request.upsert_node_pool().name(), NodePoolCapability::write);
        case Request::kFinalizeUpgrade:
            return asked.precedes_tokens() ? Lack{} : asked.writing(Scope::operator_);
        case Request::kRemovePeer:
            // `server force-leave` gives a name; `raft remove-peer` gives an id or an address.
            return request.remove_peer().name().empty() ? Case::management()
                                                        : asked.writing(Scope::agent);
        case Request::kChangeAcl:
            return for_acl(asked, request.change_acl());
        case Request::kChangeVariable:
            return for_variable(asked, request.change_variable());
        case Request::kChangeRootKey:
            return for_root_key(asked, request.change_root_key());
        default:
            return Case::management();
    }
}

}  // namespace drover::acl
