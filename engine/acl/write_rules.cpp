// Authorizes the writes whose permission depends on their content.
#include "engine/acl/rules.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/objects/csi_rules.hpp"

namespace drover::acl {
namespace {

using schema::Request;

// The job's own namespace takes precedence over the request's.
std::string_view namespace_for_job(const Access& access, const schema::Job& job) {
    return job.namespace_().empty() ? access.own_namespace() : job.namespace_();
}

Missing for_job(const Access& access, const schema::Job& job, NamespaceCapability capability) {
    const std::string_view space = namespace_for_job(access, job);
    if (Missing missing = access.in(space, capability); !missing.empty()) return missing;
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (schema::runs_csi_plugin(group)) {
            Missing missing = access.in(space, NamespaceCapability::csi_register_plugin);
            if (!missing.empty()) return missing;
        }
        for (const schema::VolumeRequest& volume : group.volumes()) {
            if (volume.type() == "csi") {
                Missing missing = access.in(space, NamespaceCapability::csi_mount_volume);
                if (!missing.empty()) return missing;
                continue;
            }
            const bool only_reads = volume.read_only();
            if (access.caller.permissions->allows_host_volume(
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
Missing for_revert(const Access& access, const schema::RevertJobRequest& revert) {
    constexpr auto capability = NamespaceCapability::revert_job;
    const state::JobPtr earlier = access.view.job_version(
        {std::string{access.own_namespace()}, revert.job_id()}, revert.version());
    return earlier ? for_job(access, *earlier, capability) : access.here(capability);
}

// Only a caller who could rewrite a group's scaling policy may go beyond its limits.
Missing for_scale(const Access& access, const schema::ScaleJobRequest& scale) {
    Missing missing = access.here(NamespaceCapability::scale_job);
    if (!missing.empty() || !scale.policy_override() || scale.only_note()) return missing;
    const state::JobPtr job =
        access.view.job({std::string{access.own_namespace()}, scale.job_id()});
    if (!job) return {};
    for (const schema::TaskGroup& group : job->task_groups()) {
        const schema::ScalingPolicy& limits = group.scaling();
        const bool is_beyond = (limits.has_max() && scale.count() > limits.max()) ||
                               (limits.has_min() && scale.count() < limits.min());
        if (group.name() == scale.group() && is_beyond)
            return access.here(NamespaceCapability::register_job);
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
        case schema::UpdateDeploymentRequest::UNBLOCK:
            return NamespaceCapability::unblock_deployment;
        default:
            return NamespaceCapability::submit_job;
    }
}

Missing for_acl(const Access& access, const schema::AclChange& change) {
    // Bootstrapping succeeds only once, and a one-time token is its own credential.
    if (change.has_bootstrap() || change.has_exchange_one_time_token()) return {};
    const bool is_for_own_token =
        change.has_put_one_time_token() && access.caller.kind == Caller::Kind::token;
    return is_for_own_token ? Missing{} : Access::management();
}

Missing for_variable(const Access& access, const schema::VariableChange& change) {
    if (change.operation() == schema::VariableChange::REKEY) return Access::management();
    const schema::Variable& variable = change.variable();
    const bool removes = change.operation() == schema::VariableChange::REMOVE;
    return access.of_variable(
        variable.namespace_().empty() ? access.own_namespace() : variable.namespace_(),
        variable.path(), removes ? VariableCapability::destroy : VariableCapability::write);
}

Missing for_root_key(const Access& access, const schema::RootKeyChange& change) {
    if (change.has_add()) return access.as_operator(OperatorCapability::keyring_rotate);
    if (change.has_remove()) return access.as_operator(OperatorCapability::keyring_delete);
    return Access::management();
}

}  // namespace

// A plugin serves all namespaces, so a request that changes storage also needs the right to read
// plugins.
Missing missing_for_csi(const Access& access, std::string_view namespace_,
                        const schema::CsiRequest& request) {
    using enum NamespaceCapability;
    using Kind = schema::CsiRequest;
    if (request.kind() == Kind::LIST_VOLUMES || request.kind() == Kind::LIST_SNAPSHOTS) {
        // A provider lists the storage of all namespaces, so the right to read jobs is not enough.
        for (const auto one :
             {csi_list_volume, csi_read_volume, csi_mount_volume, csi_write_volume}) {
            if (access.caller.permissions->names_somewhere(one))
                return access.in(namespace_, csi_list_volume);
        }
        return "a rule that names the capability csi-list-volume";
    }
    Missing missing =
        access.in(namespace_, request.kind() == Kind::DETACH ? csi_mount_volume : csi_write_volume);
    if (!missing.empty() || request.kind() == Kind::DEREGISTER) return missing;
    return access.reading(Scope::plugin);
}

Missing missing_for_write(const Access& access) {
    using enum NamespaceCapability;
    const Request& request = access.request;
    switch (request.body_case()) {
        case Request::kRegisterJob:
            return for_job(access, request.register_job().job(), register_job);
        case Request::kPlanJob:
            // A plan mounts nothing, so it needs no permission for the job's volumes.
            return access.in(namespace_for_job(access, request.plan_job().job()), plan_job);
        case Request::kRevertJob:
            return for_revert(access, request.revert_job());
        case Request::kDeregisterJob:
            return access.here(request.deregister_job().purge() ? purge_job : deregister_job);
        case Request::kScaleJob:
            return for_scale(access, request.scale_job());
        case Request::kStopAllocation:
            return access.of_allocation(request.stop_allocation().allocation_id(), alloc_lifecycle);
        case Request::kUpdateDeployment:
            return access.of_deployment(request.update_deployment().deployment_id(),
                                        capability_for(request.update_deployment().action()));
        case Request::kUpsertNodePool:
            return access.of_pool(request.upsert_node_pool().name(), NodePoolCapability::write);
        case Request::kFinalizeUpgrade:
            return access.precedes_tokens() ? Missing{} : access.writing(Scope::operator_);
        case Request::kRemovePeer:
            // `server force-leave` gives a name; `raft remove-peer` gives an id or an address.
            return request.remove_peer().name().empty() ? Access::management()
                                                        : access.writing(Scope::agent);
        case Request::kCsi:
            return missing_for_csi(access, access.own_namespace(), request.csi());
        case Request::kChangeAcl:
            return for_acl(access, request.change_acl());
        case Request::kChangeVariable:
            return for_variable(access, request.change_variable());
        case Request::kChangeRootKey:
            return for_root_key(access, request.change_root_key());
        default:
            return Access::management();
    }
}

}  // namespace drover::acl
