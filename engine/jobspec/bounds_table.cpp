// The limit of every number, string and list in a job or request, or the reason why it needs no
// limit. tests/engine/limits fails if a schema field has no row. Booleans and enums need no row,
// nor do fields with the option `(limit_kib)`. UUID fields are limited to 64 bytes.
#include "engine/jobspec/bounds_table.hpp"

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/declarations.pb.h"

namespace drover::jobspec {
namespace {

constexpr std::uint64_t kib = 1024, mib = 1024 * kib;

// ---- strings

constexpr Bound a_word{.bytes = 256};  // one of a few values that validation accepts
constexpr Bound a_name{.bytes = name_bytes_max};
constexpr Bound a_line{.bytes = 64 * kib};  // a path, an address, a command or a rule
constexpr Bound a_document{.bytes = 32 * mib};

// ---- lists

constexpr Bound some_names{.bytes = name_bytes_max, .items = 10'000};
constexpr Bound some_lines{.bytes = 64 * kib, .items = 10'000};
constexpr Bound some_arguments{.bytes = mib, .items = 10'000};
constexpr Bound some_blocks{.items = 1'000};
// Canonicalisation adds defaults to each of these blocks, so their total per job is limited too.
constexpr Bound some_large_blocks{.items = 1'000, .items_in_all = 50'000};
constexpr Bound many_blocks{.items = 10'000};
constexpr Bound some_pairs{.items = 100'000};

constexpr Bound stored_as_is(std::uint64_t bytes) {
    return {.total_bytes = bytes, .reason = "it is stored as it is and multiplies nothing"};
}

// ---- numbers

// The node's host adds these durations to its clock without saturating.
constexpr Bound a_century{.most = std::uint64_t{100} * 365 * 24 * 3600 * 1'000'000'000};
constexpr Bound a_capacity{.most = std::uint64_t{1} << 32};
constexpr Bound a_disk_size{.most = std::uint64_t{1} << 50};

// ---- reasons why a field needs no limit

constexpr Bound saturates{.reason = "arithmetic on it saturates, or it is only compared"};
constexpr Bound validated{.reason = "validate() checks its range"};
constexpr Bound compared{.reason = "it is only compared, stored or passed on"};
constexpr Bound summed{.reason = "it has 32 bits, is summed in 64, and is compared with a node's"};
constexpr Bound overwritten{.reason = "the server overwrites it"};
constexpr Bound a_job_key{.reason =
                              "it finds a stored job, whose id an earlier release did not bound"};
constexpr Bound checked_by_draft{.reason =
                                     "its draft refuses what is too large, and names the limit"};
constexpr Bound within_node{.reason = "the size of the whole node bounds it"};

// clang-format off
constexpr BoundRow rows[]{
    {"*", "create_index modify_index job_modify_index version prior_version", compared},
    {"*", "constraints affinities", some_blocks},
    {"*", "kill_timeout shutdown_delay", saturates},

    // ---- values
    {"StringPair", "key", a_line},
    {"StringPair", "value", a_document},
    {"StringListPair", "key", a_line},
    {"StringListPair", "value", some_lines},
    {"ValuePair", "key", a_line},
    {"Value", "text", a_document},
    {"Value", "integer real", compared},
    {"ListValue", "items", some_pairs},
    {"ObjectValue", "fields", some_pairs},

    // ---- a job; workload.cpp bounds the products of these
    {"Job", "", {.total_bytes = 48 * mib}},
    {"Job", "id name region namespace node_pool consul_namespace vault_namespace", a_name},
    {"Job", "type status nomad_token_id", a_word},
    {"Job", "parent_id dispatch_idempotency_token payload status_description", a_line},
    {"Job", "priority", validated},
    {"Job", "submit_time", overwritten},
    {"Job", "datacenters", some_names},
    {"Job", "spreads", {.items = 100}},
    {"Job", "task_groups", many_blocks},
    {"Job", "meta", some_pairs},
    {"JobVersionTag", "name description", a_line},
    {"JobVersionTag", "tagged_time", overwritten},
    {"JobUI", "description", a_line},
    {"JobUI", "links", some_blocks},
    {"JobUILink", "label url", a_line},
    {"PeriodicConfig", "spec spec_type time_zone", a_name},
    {"PeriodicConfig", "specs", {.bytes = name_bytes_max, .items = 20'000}},
    {"ParameterizedJobConfig", "payload", a_word},
    {"ParameterizedJobConfig", "meta_required meta_optional",
     {.bytes = name_bytes_max, .items = 1'000}},
    {"Job", "multiregion", stored_as_is(mib)},

    // ---- a group
    {"TaskGroup", "name", a_name},
    {"TaskGroup", "count", {.reason = "server.job_max_count bounds the sum over all groups"}},
    {"TaskGroup", "spreads", {.items = 100}},
    {"TaskGroup", "tasks", {.items = 1'000, .items_in_all = 20'000}},
    {"TaskGroup", "services volumes networks", some_large_blocks},
    {"TaskGroup", "meta", some_pairs},
    {"TaskGroup", "max_run_duration stop_after_client_disconnect max_client_disconnect", saturates},
    {"UpdateStrategy", "canary", {.most = 10'000}},
    {"UpdateStrategy", "max_parallel max_surge", compared},
    {"UpdateStrategy", "health_check", a_word},
    {"UpdateStrategy", "stagger min_healthy_time healthy_deadline progress_deadline", saturates},
    {"MigrateStrategy", "max_parallel max_surge", compared},
    {"MigrateStrategy", "health_check", a_word},
    {"MigrateStrategy", "min_healthy_time healthy_deadline", saturates},
    {"ReschedulePolicy", "attempts", validated},
    {"ReschedulePolicy", "delay_function", a_word},
    {"ReschedulePolicy", "interval delay max_delay", saturates},
    {"RestartPolicy", "attempts", {.reason = "restarts are at least a second apart"}},
    {"RestartPolicy", "mode", a_word},
    {"RestartPolicy", "interval delay", saturates},
    {"DisconnectStrategy", "reconcile", a_word},
    {"DisconnectStrategy", "lost_after stop_on_client_after", saturates},
    {"EphemeralDisk", "size_mb", summed},
    {"VolumeRequest", "name source", a_name},
    {"VolumeRequest", "type access_mode attachment_mode", a_word},
    {"CSIMountOptions", "fs_type", a_word},
    {"CSIMountOptions", "mount_flags", some_lines},
    {"Consul", "namespace cluster partition", a_name},
    {"ScalingPolicy", "id namespace type", a_name},
    {"ScalingPolicy", "target policy", some_pairs},
    {"ScalingPolicy", "min max", compared},

    // ---- placement
    {"Constraint", "l_target", a_name},
    {"Constraint", "r_target", a_line},
    {"Constraint", "operand", a_word},
    {"Affinity", "l_target", a_name},
    {"Affinity", "r_target", a_line},
    {"Affinity", "operand", a_word},
    {"Affinity", "weight", validated},
    {"Spread", "attribute", a_name},
    {"Spread", "weight", validated},
    {"Spread", "spread_target", some_blocks},
    {"SpreadTarget", "value", a_name},
    {"SpreadTarget", "percent", validated},
    {"NetworkResource", "mode device cidr ip hostname", a_name},
    {"NetworkResource", "mbits", summed},
    {"NetworkResource", "reserved_ports dynamic_ports", {.items = 10'000, .items_in_all = 100'000}},
    {"Port", "label host_network", a_name},
    {"Port", "value to", validated},
    {"DNSConfig", "servers searches options", some_names},
    {"CNIConfig", "args", some_blocks},
    {"Resources", "cpu memory_mb memory_max_mb disk_mb secrets_mb iops", summed},
    {"Resources", "cores", {.most = 65'536}},
    {"Resources", "networks devices", {.items = 100, .items_in_all = 50'000}},
    {"NUMAResource", "affinity", a_word},
    {"NUMAResource", "devices", {.bytes = name_bytes_max, .items = 100}},
    {"RequestedDevice", "name", a_name},
    {"RequestedDevice", "count", {.most = 65'536}},

    // ---- a task
    {"Task", "name driver user kind", a_name},
    {"Task", "kill_signal", a_word},
    {"Task", "config env meta", some_pairs},
    {"Task", "services artifacts templates volume_mounts secrets identities actions",
     some_large_blocks},
    {"Task", "scaling_policies", {.items = 100, .items_in_all = 20'000}},
    {"TaskLifecycle", "hook", a_word},
    {"LogConfig", "max_files", {.most = 1'000'000}},
    {"LogConfig", "max_file_size_mb", validated},
    {"DispatchPayloadConfig", "file", a_line},
    {"TaskArtifact", "getter_source relative_dest", a_line},
    {"TaskArtifact", "getter_mode", a_word},
    {"TaskArtifact", "getter_options getter_headers", some_blocks},
    {"Template", "source_path dest_path", a_line},
    {"Template", "embedded_tmpl", a_document},
    {"Template", "change_mode change_signal perms left_delim right_delim", a_word},
    {"Template", "splay", a_century},
    {"Template", "uid gid vault_grace", compared},
    {"WaitConfig", "min max", a_century},
    {"ChangeScript", "command", a_line},
    {"ChangeScript", "args", some_arguments},
    {"ChangeScript", "timeout", a_century},
    {"Vault", "role namespace cluster", a_name},
    {"Vault", "change_mode change_signal", a_word},
    {"Vault", "policies", some_names},
    {"Secret", "name provider", a_name},
    {"Secret", "path", a_line},
    {"Secret", "config env", some_pairs},
    {"Action", "name", a_name},
    {"Action", "command", a_line},
    {"Action", "args", some_arguments},
    {"TaskScheduleCron", "start end timezone", a_name},
    {"Task", "csi_plugin_config", stored_as_is(mib)},
    {"VolumeMount", "volume", a_name},
    {"VolumeMount", "destination", a_line},
    {"VolumeMount", "propagation_mode selinux_label", a_word},
    {"WorkloadIdentity", "name service_name", a_name},
    {"WorkloadIdentity", "change_mode change_signal", a_word},
    {"WorkloadIdentity", "filepath", a_line},
    {"WorkloadIdentity", "audience extra_claims", some_names},
    {"WorkloadIdentity", "ttl", a_century},

    // ---- a service
    {"Service", "name port_label address task_name cluster namespace", a_name},
    {"Service", "address_mode on_update provider kind", a_word},
    {"Service", "tags canary_tags", some_lines},
    {"Service", "checks", some_large_blocks},
    {"Service", "meta canary_meta tagged_addresses", some_pairs},
    {"Service", "connect", {.total_bytes = 4 * mib}},
    {"ServiceWeights", "passing warning", compared},
    {"ServiceCheck", "port_label task_name tls_server_name grpc_service advertise", a_name},
    {"ServiceCheck", "type protocol address_mode initial_status method on_update", a_word},
    {"ServiceCheck", "name command path notes", a_line},
    {"ServiceCheck", "body", {.bytes = mib}},
    {"ServiceCheck", "args", some_arguments},
    {"ServiceCheck", "header", some_blocks},
    {"ServiceCheck", "interval timeout", a_century},
    {"ServiceCheck", "success_before_passing failures_before_critical failures_before_warning",
     compared},
    {"CheckRestart", "limit", compared},
    {"CheckRestart", "grace", saturates},

    // ---- a connect block; its expansion draws on the job's budget
    {"ConsulConnect", "gateway", stored_as_is(4 * mib)},
    {"ConsulSidecarService", "tags", some_lines},
    {"ConsulSidecarService", "port", a_name},
    {"ConsulSidecarService", "meta", some_pairs},
    {"SidecarTask", "name driver user", a_name},
    {"SidecarTask", "kill_signal", a_word},
    {"SidecarTask", "config env meta", some_pairs},
    {"SidecarTask", "volume_mounts identities", some_large_blocks},
    {"ConsulProxy", "local_service_address", a_name},
    {"ConsulProxy", "local_service_port", validated},
    {"ConsulProxy", "upstreams config", some_pairs},
    {"ConsulUpstream", "destination_name destination_namespace destination_peer "
     "destination_partition destination_type datacenter local_bind_address "
     "local_bind_socket_path local_bind_socket_mode", a_name},
    {"ConsulUpstream", "local_bind_port", validated},
    {"ConsulUpstream", "config", some_pairs},
    {"ConsulMeshGateway", "mode", a_word},
    {"ConsulTransparentProxy", "uid", a_word},
    {"ConsulTransparentProxy", "outbound_port exclude_outbound_ports", validated},
    {"ConsulTransparentProxy", "exclude_inbound_ports exclude_outbound_cidrs exclude_uids",
     {.reason = "validate() checks each, and the size of the connect block bounds their number"}},
    {"ConsulExposeConfig", "paths", some_pairs},
    {"ConsulExposePath", "path", a_line},
    {"ConsulExposePath", "protocol listener_port", a_name},
    {"ConsulExposePath", "local_path_port", validated},

    // ---- the envelope of a request
    {"Request", "region region_hops", compared},
    {"Request", "namespace", a_job_key},
    {"Request", "authentication", {.reason = "it is only compared, and is not stored"}},
    {"Request", "timeout_ns", {.reason = "the server waits an hour at most"}},
    {"Request", "host_call", {.reason = "it never reaches the engine; the host bounds each call"}},

    // ---- requests about jobs
    {"*", "job_id", a_job_key},
    {"*", "evaluation_priority", compared},
    {"JobSubmission", "source variables variable_flags",
     {.reason = "they are not kept beyond server.job_max_source_size"}},
    {"JobSubmission", "format", a_word},
    {"JobSubmission", "namespace job_id", a_line},
    {"DispatchJobRequest", "payload priority", checked_by_draft},
    {"DispatchJobRequest", "meta", {.items = 2'000, .total_bytes = 256 * kib}},
    {"DispatchJobRequest", "id_prefix_template idempotency_token", a_name},
    {"TagJobVersionRequest", "name description", checked_by_draft},
    {"ScaleJobRequest", "group", a_job_key},
    {"ScaleJobRequest", "count", checked_by_draft},
    {"ScaleJobRequest", "message", a_line},
    {"ScaleJobRequest", "meta", {.items = 1'000, .total_bytes = 64 * kib}},
    {"JobRestart", "namespace", overwritten},
    {"JobRestart", "groups", some_lines},
    {"DeleteEvaluationsRequest", "evaluation_ids", checked_by_draft},
    {"UpdateDeploymentRequest", "groups", {.bytes = 64 * kib, .items = 10'000}},
    {"UpdateDeploymentRequest", "healthy_allocation_ids unhealthy_allocation_ids",
     {.bytes = 64, .items = 100'000}},

    // ---- requests of nodes and about them
    {"Request", "update_allocations",
     {.reason = "the node cuts its events; a refusal would lose the state of its tasks"}},
    {"RegisterNodeRequest", "owner", stored_as_is(mib)},
    {"UpdateNodeStatusRequest", "status", a_word},
    {"UpdateNodeStatusRequest", "confirmed_restore", compared},
    {"UpdateNodeStatusRequest", "unclaimed_volumes", some_names},
    {"UpdateNodeEligibilityRequest", "eligibility", a_word},
    {"UpdateNodeDrainRequest", "meta", {.items = 1'000, .total_bytes = 64 * kib}},
    {"DrainSpec", "deadline", saturates},
    {"Node", "", {.total_bytes = 16 * mib}},
    {"Node", "secret_id datacenter name http_addr node_class node_pool computed_class", a_name},
    {"Node", "scheduling_eligibility status", a_word},
    {"Node", "cgroup_parent status_description", a_line},
    {"Node", "attributes links meta events drivers host_volumes host_networks", within_node},
    {"Node", "drain_strategy last_drain status_updated_at", overwritten},
    {"Node", "last_alloc_update_index last_missed_heartbeat_index node_max_allocs", compared},
    {"NodeResources", "networks node_networks devices processors", within_node},
    {"NodeResources", "min_dynamic_port max_dynamic_port",
     {.reason = "the default replaces what is no port"}},
    {"NodeCpuResources", "cpu_shares", a_capacity},
    {"NodeCpuResources", "total_cpu_cores", compared},
    {"NodeCpuResources", "reservable_cpu_cores", within_node},
    {"NodeMemoryResources", "memory_mb", a_capacity},
    {"NodeDiskResources", "disk_mb", a_disk_size},
    {"NodeReservedCpuResources", "cpu_shares", a_capacity},
    {"NodeReservedCpuResources", "reserved_cpu_cores", within_node},
    {"NodeReservedMemoryResources", "memory_mb", a_capacity},
    {"NodeReservedDiskResources", "disk_mb", a_disk_size},
    {"NodeReservedNetworkResources", "reserved_host_ports", {.bytes = mib}},

    // ---- namespaces, node pools, access and secrets
    {"AclChange", "bootstrap put_role put_token put_one_time_token exchange_one_time_token",
     stored_as_is(mib)},
    {"AclChange", "put_binding_rule", stored_as_is(256 * kib)},
    {"AclChange", "put_auth_method", stored_as_is(4 * mib)},
    {"AclChange", "remove_policy remove_auth_method", a_line},
    {"AclChange", "remove_expired", {.reason = "only the leader makes it, in batches"}},
    {"AclPolicy", "name description rules", checked_by_draft},
    {"AclPolicy", "job_acl", stored_as_is(64 * kib)},

    // ---- the cluster
    {"ServerInfo", "name address serf_address http_address region datacenter release", a_name},
    {"ServerInfo", "raft_id raft_protocol level_min level_max departed_at_ns", compared},
    {"ServerInfo", "schedulers", {.most = 65'536}},
    {"Request", "transfer_leadership remove_peer finalize_upgrade rehearsed_level", compared},
    {"Request", "restore_snapshot stage_restoration",
     {.reason = "it holds a whole state, and comes in pieces of bounded size"}},
    {"SchedulerConfiguration", "scheduler_algorithm", a_word},
    {"SchedulerConfiguration", "node_limit_for_feasibility_checks", compared},
    {"SchedulerConfiguration", "held_since", overwritten},
    {"AutopilotConfiguration",
     "last_contact_threshold_ns server_stabilization_time_ns max_trailing_logs min_quorum",
     compared},

    // ---- volumes
    {"HostVolumeReports", "reports", many_blocks},
    {"HostVolumeReport", "host_path error", a_line},
    {"HostVolumeReport", "capacity_bytes", {.most = std::uint64_t{1} << 52}},
    {"Query", "list_csi_volumes csi_volume csi_plugin", compared},
    {"Node", "csi_controller_plugins csi_node_plugins", stored_as_is(kib)},
    {"Query", "list_host_volumes list_volume_claims", compared},

    // ---- regions
    {"Request", "change_region", {.reason = "only the leader makes it, in batches"}},
    {"Query", "replication rollouts", compared},

    // ---- reads
    {"Query", "min_index known_index known_rows prefix next_token per_page turn_size", compared},
    {"Query", "wait_ns", {.reason = "the server waits five minutes at most"}},
    {"Query", "filter", {.reason = "a query runs on a budget of steps"}},
    {"Query",
     "job job_evaluations job_latest_deployment job_versions job_summary job_scale job_services",
     a_job_key},
    {"Query", "node_pool node_pool_nodes node_pool_jobs namespace acl_policy "
     "acl_role_by_name auth_method variable service", compared},
    {"Query", "list_scaling_policies", compared},
    {"NodeWork", "known_index", compared},
    {"NodeWork", "waits", {.items = 100'000}},
    {"StartWait", "reason", a_line},
    {"AccessCheck", "need", a_word},
    {"AccessCheck", "one_of", {.bytes = 256, .items = 100}},
    {"EventSubscription", "topics", some_blocks},
    {"EventSubscription.Topic", "name key", a_line},
    {"FuzzySearch", "text", a_line},
    {"FuzzySearch", "contexts", {.bytes = 256, .items = 100}},
    {"FuzzySearch", "limit_query limit_results", compared},
    {"ViewQuery", "id job group", a_job_key},
    {"ViewQuery", "node state order", a_word},
    {"ViewQuery", "search fields", a_name},
    {"ViewQuery", "filter", a_line},
    {"ViewQuery", "offset", compared},
    {"ViewQuery", "limit", {.most = 1'000}},
    {"JobStatusQuery", "jobs", many_blocks},
    {"JobStatusQuery.Name", "namespace id", a_job_key},
};
// clang-format on

}  // namespace

std::span<const BoundRow> bounds_table() { return rows; }

std::optional<Bound> declared_bound(const google::protobuf::FieldDescriptor& field) {
    const std::uint64_t bytes = field.options().GetExtension(schema::limit_kib) * kib;
    if (bytes == 0) return std::nullopt;
    return field.message_type() != nullptr ? stored_as_is(bytes) : Bound{.bytes = bytes};
}

}  // namespace drover::jobspec
