// The capability tables. The parser and its error messages pick up every entry added here.
#include "engine/policy/vocabulary.hpp"

namespace drover::acl {
namespace {

namespace spaces {

using enum NamespaceCapability;
using Set = Capabilities<NamespaceCapability>;

constexpr Set read{list_jobs,        parse_job,        read_job,
                   csi_list_volume,  csi_read_volume,  list_scaling_policies,
                   read_job_scaling, host_volume_read, read_scaling_policy};
constexpr Set write = Set{read} |=
    {scale_job,        submit_job,         dispatch_job,         read_logs,
     read_fs,          alloc_exec,         alloc_lifecycle,      csi_mount_volume,
     csi_write_volume, host_volume_create, submit_recommendation};
constexpr Set scale{
    list_scaling_policies, read_scaling_policy, read_job_scaling, scale_job, read_job,
    submit_recommendation};

constexpr Word<Set> policies[]{
    {"deny", {deny}}, {"read", read}, {"write", write}, {"scale", scale}};

constexpr Vocabulary<NamespaceCapability>::Implication implications[]{
    {{submit_job},
     {parse_job,
      scale_job,
      register_job,
      revert_job,
      deregister_job,
      purge_job,
      evaluate_job,
      plan_job,
      tag_job_version,
      stable_job,
      force_periodic_job,
      fail_deployment,
      pause_deployment,
      promote_deployment,
      unblock_deployment,
      cancel_deployment,
      gc_allocation,
      pause_allocation,
      set_alloc_health_deployment,
      delete_service_registration}},
    {{dispatch_job}, {force_periodic_job}},
    {{purge_job}, {deregister_job}},
    {{read_fs}, {read_logs}},
    {{read_job}, {read_job_scaling, csi_read_volume}},
    {{list_jobs}, {csi_list_volume}},
    {{list_jobs, read_job}, {list_scaling_policies, read_scaling_policy}},
    {{csi_write_volume}, {csi_read_volume}},
    {{csi_mount_volume}, {csi_read_volume}},
    {{csi_read_volume}, {csi_list_volume}},
    {{host_volume_write}, {host_volume_register, host_volume_delete}},
    {{host_volume_register}, {host_volume_create}},
    {{host_volume_create}, {host_volume_read}},
};

constexpr Vocabulary<NamespaceCapability> all{namespace_capabilities, policies, implications};

}  // namespace spaces

namespace variables {

using enum VariableCapability;

constexpr Word<VariableCapability> capabilities[]{
    {"deny", deny}, {"list", list}, {"read", read}, {"write", write}, {"destroy", destroy}};
constexpr Vocabulary<VariableCapability>::Implication implications[]{{{read}, {list}}};

constexpr Vocabulary<VariableCapability> all{capabilities, {}, implications};

}  // namespace variables

namespace pools {

using enum NodePoolCapability;

constexpr Word<NodePoolCapability> capabilities[]{
    {"deny", deny}, {"read", read}, {"write", write}, {"delete", remove}};
constexpr Word<Capabilities<NodePoolCapability>> policies[]{
    {"deny", {deny}}, {"read", {read}}, {"write", {read, write, remove}}};

constexpr Vocabulary<NodePoolCapability> all{capabilities, policies, {}};

}  // namespace pools

namespace volumes {

using enum HostVolumeCapability;

constexpr Word<HostVolumeCapability> capabilities[]{
    {"deny", deny}, {"mount-readonly", mount_readonly}, {"mount-readwrite", mount_readwrite}};
constexpr Word<Capabilities<HostVolumeCapability>> policies[]{
    {"deny", {deny}}, {"read", {mount_readonly}}, {"write", {mount_readonly, mount_readwrite}}};
constexpr Vocabulary<HostVolumeCapability>::Implication implications[]{
    {{mount_readwrite}, {mount_readonly}}};

constexpr Vocabulary<HostVolumeCapability> all{capabilities, policies, implications};

}  // namespace volumes

namespace operators {

using enum OperatorCapability;

constexpr Word<OperatorCapability> capabilities[]{
    {"deny", deny},
    {"snapshot-save", snapshot_save},
    {"license-read", license_read},
    {"keyring-read", keyring_read},
    {"keyring-rotate", keyring_rotate},
    {"keyring-delete", keyring_delete},
};
constexpr Word<Capabilities<OperatorCapability>> policies[]{
    {"deny", {deny}},
    {"read", {license_read}},
    {"write", {snapshot_save, license_read, keyring_read, keyring_rotate, keyring_delete}}};

constexpr Vocabulary<OperatorCapability> all{capabilities, policies, {}};

}  // namespace operators

}  // namespace

template <>
const Vocabulary<NamespaceCapability>& vocabulary() {
    return spaces::all;
}
template <>
const Vocabulary<VariableCapability>& vocabulary() {
    return variables::all;
}
template <>
const Vocabulary<NodePoolCapability>& vocabulary() {
    return pools::all;
}
template <>
const Vocabulary<HostVolumeCapability>& vocabulary() {
    return volumes::all;
}
template <>
const Vocabulary<OperatorCapability>& vocabulary() {
    return operators::all;
}

}  // namespace drover::acl
