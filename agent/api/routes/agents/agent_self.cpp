// /v1/agent/self: the configuration under Nomad's field names. Every field is listed explicitly, so
// that no secret is exposed by accident.
#include <algorithm>

#include "agent/api/json/members.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/json/ui.hpp"
#include "agent/api/routes/agents/inspection_routes.hpp"
#include "agent/config/blocks/join_source.hpp"
#include "agent/config/consul_vault.hpp"
#include "agent/config/release.hpp"
#include "agent/config/telemetry.hpp"
#include "engine/base/duration.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

template <class Number>
JsonValue whole_json(Number number) {
    return static_cast<std::int64_t>(number);
}

JsonValue words_or_null(const std::vector<std::string>& words) {
    return null_if_empty(JsonValue::Array(words.begin(), words.end()));
}

JsonValue pairs_json(const std::map<std::string, std::string>& pairs) {
    return JsonValue::Object(pairs.begin(), pairs.end());
}

JsonValue addresses_json(const Addresses& block) {
    return JsonValue::Object{{"HTTP", block.http}, {"RPC", block.rpc}, {"Serf", block.serf}};
}

// Agents cache no tokens or policies, so Nomad's cache TTLs are reported as zero.
JsonValue acl_json(const acl::Config& settings) {
    return JsonValue::Object{{"Enabled", settings.enabled},
                             {"TokenTTL", 0},
                             {"PolicyTTL", 0},
                             {"RoleTTL", 0},
                             {"ReplicationToken", ""},
                             {"TokenMinExpirationTTL", settings.token_lifetime.shortest.count()},
                             {"TokenMaxExpirationTTL", settings.token_lifetime.longest.count()}};
}

JsonValue tls_json(const TlsBlock& tls) {
    return JsonValue::Object{{"EnableHTTP", tls.http},
                             {"EnableRPC", tls.rpc},
                             {"VerifyServerHostname", tls.verify_server_hostname},
                             {"VerifyHTTPSClient", tls.verify_https_client},
                             {"RPCUpgradeMode", tls.rpc_upgrade_mode},
                             {"CAFile", tls.ca_file},
                             {"CertFile", tls.cert_file},
                             {"KeyFile", tls.key_file},
                             {"TLSCipherSuites", tls.cipher_suites},
                             {"TLSMinVersion", tls.min_version},
                             {"TLSPreferServerCipherSuites", tls.prefer_server_cipher_suites}};
}

JsonValue join_json(JoinBlock join) {
    for (auto* const list : {&join.start, &join.retry})
        std::ranges::replace_if(*list, join_may_hold_secret, "<redacted>");
    return JsonValue::Object{{"StartJoin", words_or_null(join.start)},
                             {"RetryJoin", words_or_null(join.retry)},
                             {"RetryInterval", join.retry_interval.count()},
                             {"RetryMaxAttempts", whole_json(join.retry_max)}};
}

JsonValue server_block_json(const ServerBlock& block, const IdentityBlock& identity) {
    const SearchBlock& search = block.search;
    return JsonValue::Object{
        {"Enabled", block.enabled},
        {"AuthoritativeRegion", block.authoritative_region},
        {"BootstrapExpect", whole_json(block.bootstrap_expect)},
        {"RaftProtocol", whole_json(block.raft_protocol)},
        {"RaftMultiplier", whole_json(block.raft_multiplier)},
        {"RaftSnapshotThreshold", block.raft_snapshot_threshold},
        {"RaftTrailingLogs", block.raft_trailing_logs},
        {"NumSchedulers", whole_json(block.num_schedulers)},
        {"EnabledSchedulers", JsonValue{}},
        {"HeartbeatGrace", block.heartbeat_grace.count()},
        {"MinHeartbeatTTL", block.min_heartbeat_ttl.count()},
        {"FailoverHeartbeatTTL", block.failover_heartbeat_ttl.count()},
        {"MaxHeartbeatsPerSecond", block.max_heartbeats_per_second},
        {"JobGCInterval", duration_text(block.job_gc_interval)},
        {"JobGCThreshold", duration_text(block.job_gc_threshold)},
        {"EvalGCThreshold", duration_text(block.eval_gc_threshold)},
        {"BatchEvalGCThreshold", duration_text(block.batch_eval_gc_threshold)},
        {"DeploymentGCThreshold", duration_text(block.deployment_gc_threshold)},
        {"NodeGCThreshold", duration_text(block.node_gc_threshold)},
        {"JobDefaultPriority", block.job_default_priority},
        {"JobMaxPriority", block.job_max_priority},
        {"JobMaxCount", block.job_max_count},
        {"JobMaxSourceSize", std::to_string(block.job_max_source_size)},
        {"JobTrackedVersions", whole_json(block.job_tracked_versions)},
        {"EnableEventBroker", block.enable_event_broker},
        {"EventBufferSize", whole_json(block.event_buffer_size)},
        {"OIDCIssuer", identity.oidc_issuer},
        {"ServerJoin", join_json(block.join)},
        {"PlanRejectionTracker",
         JsonValue::Object{{"Enabled", block.tracks_plan_rejections},
                           {"NodeThreshold", whole_json(block.plan_rejection_threshold)},
                           {"NodeWindow", block.plan_rejection_window.count()}}},
        {"Search", JsonValue::Object{{"FuzzyEnabled", search.fuzzy_enabled},
                                     {"LimitQuery", search.limit_query},
                                     {"LimitResults", search.limit_results},
                                     {"MinTermLength", search.min_term_length}}}};
}

JsonValue client_block_json(const Config& config) {
    const ClientBlock& block = config.client;
    return JsonValue::Object{{"Enabled", block.enabled},
                             {"StateDir", config.client_dir()},
                             {"AllocDir", config.alloc_dir()},
                             {"Servers", words_or_null(block.servers)},
                             {"ServerJoin", join_json(block.join)},
                             {"NodeClass", block.node_class},
                             {"NodePool", block.node_pool},
                             {"Meta", pairs_json(block.meta)},
                             {"Options", pairs_json(block.options)},
                             {"NetworkInterface", block.network_interface},
                             {"PreferredAddressFamily", block.preferred_address_family},
                             {"CgroupParent", block.cgroup_parent},
                             {"CpuCompute", block.cpu_total_compute},
                             {"MemoryMB", block.memory_total_mb},
                             {"DiskTotalMB", block.disk_total_mb},
                             {"DiskFreeMB", block.disk_free_mb},
                             {"MaxKillTimeout", duration_text(block.max_kill_timeout)},
                             {"MinDynamicPort", int{block.min_dynamic_port}},
                             {"MaxDynamicPort", int{block.max_dynamic_port}},
                             {"GCInterval", block.gc_interval.count()},
                             {"GCDiskUsageThreshold", whole_json(block.gc_disk_usage_threshold)},
                             {"GCInodeUsageThreshold", whole_json(block.gc_inode_usage_threshold)},
                             {"GCMaxAllocs", whole_json(block.gc_max_allocs)},
                             {"GCParallelDestroys", whole_json(block.gc_parallel_destroys)},
                             {"DisableRemoteExec", block.disable_remote_exec},
                             {"NodeMaxAllocs", block.node_max_allocs},
                             {"ReservableCores", block.reservable_cores},
                             {"Reserved", JsonValue::Object{{"CPU", block.reserved_cpu},
                                                            {"MemoryMB", block.reserved_memory},
                                                            {"DiskMB", block.reserved_disk},
                                                            {"ReservedPorts", block.reserved_ports},
                                                            {"Cores", block.reserved_cores}}}};
}

JsonValue telemetry_json(const Telemetry& block) {
    return JsonValue::Object{
        {"PrometheusMetrics", *block.prometheus_metrics},
        {"PublishNodeMetrics", *block.publish_node_metrics},
        {"PublishAllocationMetrics", *block.publish_allocation_metrics},
        {"DisableHostname", block.disable_hostname},
        {"UseNodeName", block.use_node_name},
        {"DisableDispatchedJobSummaryMetrics", block.disable_dispatched_job_summary_metrics},
        {"IncludeAllocMetadataInMetrics", block.include_alloc_metadata_in_metrics},
        {"AllowedMetadataKeysInMetrics", words_or_null(block.allowed_metadata_keys_in_metrics)},
        {"PrefixFilter", words_or_null(block.prefix_filter)},
        {"FilterDefault", block.filter_default},
        {"CollectionInterval", duration_text(block.collection_interval)},
        {"InMemoryCollectionInterval", duration_text(block.in_memory_collection_interval)},
        {"InMemoryRetentionPeriod", duration_text(block.in_memory_retention_period)},
        {"StatsdAddr", block.statsd_address},
        {"DataDogAddr", block.datadog_address},
        {"DataDogTags", words_or_null(block.datadog_tags)},
        {"StatsiteAddr", ""},
        {"CirconusAPIToken", ""}};
}

JsonValue autopilot_block_json(const control::AutopilotConfig& block) {
    return JsonValue::Object{{"CleanupDeadServers", block.cleanup_dead_servers},
                             {"LastContactThreshold", block.last_contact_threshold.count()},
                             {"MaxTrailingLogs", whole_json(block.max_trailing_logs)},
                             {"MinQuorum", whole_json(block.min_quorum)},
                             {"ServerStabilizationTime", block.server_stabilization_time.count()}};
}

JsonValue limits_json(const LimitsBlock& block) {
    return JsonValue::Object{
        {"HTTPSHandshakeTimeout", duration_text(block.https_handshake_timeout)},
        {"HTTPMaxConnsPerClient", whole_json(block.http_max_conns_per_client)},
        {"RPCHandshakeTimeout", duration_text(block.rpc_handshake_timeout)},
        {"RPCMaxConnsPerClient", whole_json(block.rpc_max_conns_per_client)}};
}

// Redacts an address that contains credentials.
std::string address_without_login(const external::Endpoint& endpoint) {
    return !endpoint.address.contains('@') ? endpoint.address : "<redacted>";
}

// "Consul" and "Vault" are the members of Nomad before 1.7, and describe the clusters named
// "default".
void add_clusters(const Config& config, JsonValue& json) {
    ExternalClusters block = config.external ? *config.external : ExternalClusters{};
    block.consul.try_emplace("default");
    block.vault.try_emplace("default");
    JsonValue::Array consuls;
    JsonValue::Array vaults;
    for (const auto& [name, one] : block.consul) {
        consuls.push_back(JsonValue::Object{{"Name", name},
                                            {"Addr", address_without_login(one.endpoint)},
                                            {"Namespace", one.space},
                                            {"ServiceIdentityAuthMethod", one.service_auth_method},
                                            {"TaskIdentityAuthMethod", one.task_auth_method},
                                            {"Auth", ""},
                                            {"Token", ""}});
        if (name == "default") json.set("Consul", consuls.back());
    }
    for (const auto& [name, one] : block.vault) {
        vaults.push_back(JsonValue::Object{{"Name", name},
                                           {"Enabled", one.enabled},
                                           {"Addr", address_without_login(one.endpoint)},
                                           {"Namespace", one.space},
                                           {"Role", one.role},
                                           {"JWTAuthBackendPath", one.auth_path},
                                           {"Token", ""}});
        if (name == "default") json.set("Vault", vaults.back());
    }
    json.set("Consuls", std::move(consuls));
    json.set("Vaults", std::move(vaults));
}

// Drover has no such settings, but clients read these members without checking that they exist.
JsonValue::Object members_without_settings() {
    return JsonValue::Object{
        {"DisableUpdateCheck", true},
        {"DisableAnonymousSignature", true},
        {"LogIncludeLocation", false},
        {"PluginDir", ""},
        {"Plugins", JsonValue{}},
        {"KEKProviders", JsonValue{}},
        {"RPC", JsonValue::Object{}},
        {"Eventlog", JsonValue::Object{{"Enabled", false}}},
        {"Sentinel", JsonValue::Object{{"Imports", JsonValue{}}}},
        {"Reporting", JsonValue::Object{{"License", JsonValue::Object{{"Enabled", false}}}}}};
}

JsonValue config_json(const Config& config, const Inspector& inspector) {
    const auto [listening, advertised] = inspector.addresses();
    const Ports& ports = config.ports;
    const LogOutputs& log = config.log_outputs;
    JsonValue json =
        JsonValue::Object{{"Region", config.region},
                          {"Datacenter", config.datacenter},
                          {"NodeName", config.name},
                          {"DataDir", config.data_dir},
                          {"LogLevel", config.log_level},
                          {"LogJson", config.log_json},
                          {"LogFile", log.file},
                          {"LogRotateDuration", duration_text(log.rotate_duration)},
                          {"LogRotateBytes", log.rotate_bytes},
                          {"LogRotateMaxFiles", log.rotate_max_files},
                          {"EnableSyslog", log.syslog},
                          {"SyslogFacility", log.syslog_facility},
                          {"BindAddr", config.bind_addr.empty() ? "0.0.0.0" : config.bind_addr},
                          {"Addresses", addresses_json(listening)},
                          {"AdvertiseAddrs", addresses_json(advertised)},
                          {"Ports", JsonValue::Object{{"HTTP", int{ports.http}},
                                                      {"RPC", int{ports.rpc}},
                                                      {"Serf", int{ports.serf}}}},
                          {"EnableDebug", config.enable_debug || config.dev_mode},
                          {"DevMode", config.dev_mode},
                          {"LeaveOnInt", config.leave_on_interrupt},
                          {"LeaveOnTerm", config.leave_on_terminate},
                          {"HTTPAPIResponseHeaders", pairs_json(config.http_api_response_headers)},
                          {"Files", words_or_null(config.files)},
                          {"Server", server_block_json(config.server, config.security.identity)},
                          {"Client", client_block_json(config)},
                          {"ACL", acl_json(config.security.acl)},
                          {"TLSConfig", tls_json(config.security.tls)},
                          {"Limits", limits_json(config.security.limits)},
                          {"Autopilot", autopilot_block_json(config.server.autopilot)},
                          {"Telemetry", telemetry_json(telemetry_of(config))},
                          {"Audit", JsonValue::Object{{"Enabled", config.security.audit.enabled}}},
                          {"Version", JsonValue::Object{{"Version", std::string{claimed_version}},
                                                        {"VersionPrerelease", ""},
                                                        {"VersionMetadata", ""},
                                                        {"Revision", ""},
                                                        {"BuildDate", "0001-01-01T00:00:00Z"},
                                                        {"Drover", std::string{release}}}}};
    for (auto& [name, value] : members_without_settings()) json.set(name, std::move(value));
    json.set("UI", ui_json(config.ui));
    add_clusters(config, json);
    return json;
}

JsonValue own_member_json(const AgentFacts& facts) {
    const auto own = std::ranges::find(facts.members, facts.server_id, &Member::id);
    if (own != facts.members.end()) return member_json(*own);
    JsonValue none =
        JsonValue::Object{{"Name", ""}, {"Addr", ""}, {"Tags", JsonValue{}}, {"Status", "none"}};
    for (const char* const name : {"Port", "ProtocolMin", "ProtocolMax", "ProtocolCur",
                                   "DelegateMin", "DelegateMax", "DelegateCur"})
        none.set(name, 0);
    return none;
}

void show_agent_self(const ExchangePtr& exchange) {
    exchange->require_even_without_leader("agent:read", [](Exchange& one) {
        const Inspector& inspector = inspector_of(one);
        one.answer(JsonValue::Object{{"config", config_json(one.backend().config(), inspector)},
                                     {"member", own_member_json(one.backend().facts())},
                                     {"stats", inspector.stats()}});
    });
}

}  // namespace

Routes agent_self_routes() {
    return {
        {on_get, "/v1/agent/self", show_agent_self, "agent:read"},
    };
}

}  // namespace drover::agent
