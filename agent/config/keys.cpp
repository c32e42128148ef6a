#include "agent/config/keys.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <utility>

#include "agent/config/consul_vault.hpp"
#include "agent/config/driver_keys.hpp"
#include "agent/config/task_files_keys.hpp"
#include "agent/config/telemetry.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"
#include "io/net/host_name.hpp"

namespace drover::agent {
namespace {

constexpr std::int64_t large = 1'000'000'000;

// Treats "" as unset, as Nomad does, because configuration generators write "" for omitted values.
void read_unless_empty(ConfigBlock& block, std::string_view key, std::string& target) {
    std::string configured = target;
    block.read(key, configured);
    if (!configured.empty()) target = std::move(configured);
}

// Treats 0 as unset, for the same reason.
template <class Integer>
void read_unless_zero(ConfigBlock& block, std::string_view key, Integer& target, std::int64_t max) {
    Integer configured = target;
    block.read_number(key, configured, 0, max);
    if (configured != 0) target = configured;
}

// Disks are measured in whole percent, so a fraction is rounded down.
void read_percent(ConfigBlock& block, std::string_view key, std::uint32_t& target) {
    double percent = target;
    block.read(key, percent);
    if (percent < 0 || percent > 100)
        block.refuse(key, hcl::Number{percent}.text() + " is not between 0 and 100");
    target = static_cast<std::uint32_t>(percent);
}

// "1M" and "1MB" are a million bytes, and "1MiB" is 2^20.
std::optional<std::int64_t> size_in_bytes(std::string text) {
    std::erase(text, ' ');
    for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (text.ends_with('b')) text.pop_back();
    const bool is_binary = text.ends_with('i');
    if (is_binary) text.pop_back();
    const std::size_t unit = text.empty() ? text.npos : std::string_view{"kmg"}.find(text.back());
    if (unit != text.npos) text.pop_back();
    const auto number = hcl::Number::parse(text);
    if (!number || (is_binary && unit == text.npos)) return std::nullopt;
    const double power = unit == text.npos ? 0 : static_cast<double>(unit + 1);
    const double bytes = number->as_double() * std::pow(is_binary ? 1024.0 : 1000.0, power);
    if (bytes < 0 || bytes > std::pow(1024.0, 4)) return std::nullopt;
    return static_cast<std::int64_t>(bytes);
}

void read_log(ConfigBlock& root, Config& config) {
    read_unless_empty(root, "log_level", config.log_level);
    root.read("log_json", config.log_json);
    LogOutputs& outputs = config.log_outputs;
    root.read("log_include_location", outputs.include_location);
    root.read("log_file", outputs.file);
    root.read("log_rotate_duration", outputs.rotate_duration);
    root.read_number("log_rotate_bytes", outputs.rotate_bytes, 0, INT64_MAX);
    root.read_number("log_rotate_max_files", outputs.rotate_max_files, 0, large);
    root.read("enable_syslog", outputs.syslog);
    read_unless_empty(root, "syslog_facility", outputs.syslog_facility);
}

// Drover never checks for updates, so these keys are reported as ineffective only if they are
// `false`.
void read_update_check(ConfigBlock& root, std::vector<std::string>& ignored) {
    for (const char* key : {"disable_update_check", "disable_anonymous_signature"}) {
        bool disabled = true;
        root.read(key, disabled);
        if (!disabled) ignored.push_back(std::string{key} + " = false");
    }
}

void read_ports(ConfigBlock& block, Ports& ports) {
    block.read_number("http", ports.http, 0, 65535);
    block.read_number("rpc", ports.rpc, 0, 65535);
    block.read_number("serf", ports.serf, 0, 65535);
    block.finish();
}

void read_addresses(ConfigBlock& block, Addresses& addresses) {
    block.read("http", addresses.http);
    block.read("rpc", addresses.rpc);
    block.read("serf", addresses.serf);
    block.finish();
}

// Setting a port or an address enables DNS.
void read_dns_port(ConfigBlock& block, std::string_view key, DnsBlock& dns) {
    block.read_number(key, dns.port, 1, UINT16_MAX);
    if (block.has(key)) dns.enabled = true;
}

void read_dns_address(ConfigBlock& block, std::string_view key, DnsBlock& dns) {
    block.read(key, dns.address);
    if (block.has(key)) dns.enabled = true;
}

// Call this after reading `ports` and `addresses`, so that `enabled = false` takes precedence.
void read_dns(ConfigBlock& root, DnsBlock& dns) {
    auto block = root.block("dns");
    if (!block) return;
    read_dns_port(*block, "port", dns);
    read_dns_address(*block, "address", dns);
    block->read("enabled", dns.enabled);
    block->read("domain", dns.domain);
    constexpr std::size_t domain_bytes_max = 128;  // service names under it must fit into 255 bytes
    if (!io::parse_host_name(dns.domain) || dns.domain.size() > domain_bytes_max) {
        block->refuse("domain",
                      "\"" + dns.domain +
                          "\" is not a domain name of at most 128 characters; write one such as "
                          "drover or cluster.internal");
    }
    block->read("ttl", dns.ttl);
    if (dns.ttl < Duration{} || dns.ttl > std::chrono::hours{24} ||
        dns.ttl % std::chrono::seconds{1} != Duration{})
        block->refuse("ttl", "must be whole seconds from 0s to 24h");
    block->finish();
}

// The block enables the recorder unless it says otherwise.
void read_flight_recorder(ConfigBlock& root, FlightRecorderBlock& recorder) {
    auto block = root.block("flight_recorder");
    if (!block) return;
    recorder.enabled = true;
    block->read("enabled", recorder.enabled);
    block->read("public_key_file", recorder.public_key_file);
    block->read("dir", recorder.dir);
    block->read_number("max_bytes", recorder.max_bytes, 1 << 20, std::int64_t{1} << 40);
    block->read_number("max_files", recorder.max_files, 1, 10'000);
    block->finish();
}

void read_join_keys(ConfigBlock& block, JoinBlock& join) {
    block.read("start_join", join.start);
    block.read("retry_join", join.retry);
    Duration interval = join.retry_interval;
    block.read("retry_interval", interval);
    if (interval > Duration::zero()) join.retry_interval = interval;
    block.read_number("retry_max", join.retry_max, 0, large);
}

// Reads the server_join block, and the older spelling of its keys directly in the parent block.
void read_join(ConfigBlock& block, JoinBlock& join) {
    read_join_keys(block, join);
    if (auto server_join = block.block("server_join")) {
        read_join_keys(*server_join, join);
        server_join->finish();
    }
}

void read_first_scheduling(ConfigBlock& block, FirstScheduling& first,
                           std::vector<std::string>& ignored) {
    first.told = true;
    block.read("scheduler_algorithm", first.algorithm);
    if (first.algorithm != "binpack" && first.algorithm != "spread") {
        block.refuse("scheduler_algorithm",
                     "\"" + first.algorithm + "\" is not known; write binpack or spread");
    }
    block.read("memory_oversubscription_enabled", first.memory_oversubscription);
    block.read("reject_job_registration", first.reject_jobs);
    block.read("pause_eval_broker", first.pause);
    block.read_number("node_limit_for_feasibility_checks", first.node_limit, 0, large);
    block.accept({"node_limit_for_feasibility_checks"}, ignored);  // reported, but never used
    if (auto preemption = block.block("preemption_config")) {
        preemption->read("system_scheduler_enabled", first.preempts_for_system);
        preemption->read("sysbatch_scheduler_enabled", first.preempts_for_sysbatch);
        preemption->read("batch_scheduler_enabled", first.preempts_for_batch);
        preemption->read("service_scheduler_enabled", first.preempts_for_service);
        preemption->finish();
    }
    block.finish();
}

void read_autopilot(ConfigBlock& block, control::AutopilotConfig& autopilot,
                    std::vector<std::string>& ignored) {
    block.read("cleanup_dead_servers", autopilot.cleanup_dead_servers);
    block.read("last_contact_threshold", autopilot.last_contact_threshold);
    block.read_number("max_trailing_logs", autopilot.max_trailing_logs, 0, large);
    block.read_number("min_quorum", autopilot.min_quorum, 0, large);
    block.read("server_stabilization_time", autopilot.server_stabilization_time);
    block.accept({"enable_redundancy_zones", "disable_upgrade_migration", "enable_custom_upgrades"},
                 ignored);
    block.finish();
}

void read_job_keys(ConfigBlock& block, ServerBlock& server) {
    // 32767 is reserved for the servers' internal jobs
    constexpr std::int64_t priority_max = 32766;
    block.read_number("job_max_count", server.job_max_count, 0, large);
    block.read_number("job_tracked_versions", server.job_tracked_versions, 1, large);
    block.read_number("job_default_priority", server.job_default_priority, 50, priority_max);
    block.read_number("job_max_priority", server.job_max_priority, 100, priority_max);
    std::string size;
    block.read("job_max_source_size", size);
    if (size.empty()) return;
    const auto bytes = size_in_bytes(size);
    if (!bytes)
        block.refuse("job_max_source_size", "\"" + size + "\" is not a size; write it like 1MB");
    server.job_max_source_size = *bytes;
}

void read_search(ConfigBlock& block, SearchBlock& search) {
    block.read("fuzzy_enabled", search.fuzzy_enabled);
    read_unless_zero(block, "limit_query", search.limit_query, large);
    read_unless_zero(block, "limit_results", search.limit_results, large);
    read_unless_zero(block, "min_term_length", search.min_term_length, large);
    block.finish();
}

void read_server(ConfigBlock& block, ServerBlock& server, std::vector<std::string>& ignored) {
    block.read("enabled", server.enabled);
    block.read("data_dir", server.data_dir);
    block.read_number("bootstrap_expect", server.bootstrap_expect, 0, 9);
    block.read_number("raft_protocol", server.raft_protocol, 2, 3);
    block.read_number("raft_multiplier", server.raft_multiplier, 0, 10);
    if (server.raft_multiplier == 0) server.raft_multiplier = 1;
    block.read_number("raft_snapshot_threshold", server.raft_snapshot_threshold, 1, large);
    block.read_number("raft_trailing_logs", server.raft_trailing_logs, 0, large);
    block.read_number("supported_feature_level", server.supported_feature_level, 0, 99);
    block.read("finalize_upgrades", server.finalize_upgrades);
    block.read_number("num_schedulers", server.num_schedulers, 0, 1024);
    block.read("heartbeat_grace", server.heartbeat_grace);
    block.read("job_gc_interval", server.job_gc_interval);
    block.read("job_gc_threshold", server.job_gc_threshold);
    block.read("eval_gc_threshold", server.eval_gc_threshold);
    block.read("batch_eval_gc_threshold", server.batch_eval_gc_threshold);
    block.read("deployment_gc_threshold", server.deployment_gc_threshold);
    block.read("node_gc_threshold", server.node_gc_threshold);
    read_job_keys(block, server);
    block.read("enable_event_broker", server.enable_event_broker);
    block.read_number("event_buffer_size", server.event_buffer_size, 0, large);
    if (auto search = block.block("search")) read_search(*search, server.search);
    block.read("min_heartbeat_ttl", server.min_heartbeat_ttl);
    block.read("failover_heartbeat_ttl", server.failover_heartbeat_ttl);
    block.read("max_heartbeats_per_second", server.max_heartbeats_per_second);
    read_join(block, server.join);
    if (auto first = block.block("default_scheduler_config")) {
        read_first_scheduling(*first, server.first_scheduling, ignored);
    }
    if (auto tracker = block.block("plan_rejection_tracker")) {
        tracker->read("enabled", server.tracks_plan_rejections);
        tracker->read_number("node_threshold", server.plan_rejection_threshold, 1, large);
        tracker->read("node_window", server.plan_rejection_window);
        tracker->finish();
    }
    block.read("authoritative_region", server.authoritative_region);
    block.accept(
        {"protocol_version", "raft_snapshot_interval", "raft_boltdb", "raft_logstore",
         "enabled_schedulers", "csi_volume_claim_gc_interval", "csi_volume_claim_gc_threshold",
         "csi_plugin_gc_threshold", "rejoin_after_leave", "non_voting_server", "redundancy_zone",
         "upgrade_version", "plan_apply_pipeline", "deploy_query_rate_limit", "start_timeout",
         "license_path", "license_env", "log_file", "non_production"},
        ignored);
    block.finish();
}

void read_reserved(ConfigBlock& block, ClientBlock& client) {
    block.read_number("cpu", client.reserved_cpu, 0, large);
    block.read_number("memory", client.reserved_memory, 0, large);
    block.read_number("disk", client.reserved_disk, 0, large);
    block.read("reserved_ports", client.reserved_ports);
    block.read("cores", client.reserved_cores);
    block.finish();
}

void read_networks(ConfigBlock& block, network::NetworkOptions& options) {
    block.read("cni_path", options.plugin_path);
    block.read("cni_config_dir", options.list_folder);
    block.read("bridge_network_name", options.bridge.name);
    block.read("bridge_network_subnet", options.bridge.subnet);
    block.read("bridge_network_subnet_ipv6", options.bridge.subnet_ipv6);
    block.read("bridge_network_hairpin_mode", options.bridge.hairpin);
    block.read("bind_wildcard_default_host_network", options.binds_wildcard);
    for (auto& [name, one] : block.labelled("host_network")) {
        network::HostNetwork& known = options.host_networks[name];
        one.read("cidr", known.cidr);
        one.read("interface", known.interface);
        one.read("reserved_ports", known.reserved_ports);
        one.finish();
    }
}

void read_shutdown_drain(ConfigBlock& block, std::optional<ShutdownDrain>& drain) {
    if (!drain) drain.emplace();
    block.read("deadline", drain->deadline);
    if (drain->deadline < Duration{})
        block.refuse("deadline", "must not be negative; force = true stops all tasks at once");
    block.read("force", drain->force);
    block.read("ignore_system_jobs", drain->ignore_system_jobs);
    block.finish();
}

void read_client(ConfigBlock& block, ClientBlock& client, std::vector<std::string>& ignored) {
    block.read("enabled", client.enabled);
    block.read("state_dir", client.state_dir);
    block.read("alloc_dir", client.alloc_dir);
    block.read("servers", client.servers);
    block.read("node_class", client.node_class);
    read_unless_empty(block, "node_pool", client.node_pool);
    block.read_number("node_max_allocs", client.node_max_allocs, 0, large);
    block.read("default_ineligible", client.default_ineligible);
    block.read("no_host_uuid", client.no_host_uuid);
    block.read("nomad_service_discovery", client.service_discovery);
    block.read_number("network_speed", client.network_speed, 0, large);
    block.read("meta", client.meta);
    read_client_options(block, client, ignored);
    block.read("network_interface", client.network_interface);
    block.read("cgroup_parent", client.cgroup_parent);
    block.read("gc_interval", client.gc_interval);
    client.gc_interval = std::max<Duration>(client.gc_interval, std::chrono::seconds{1});
    read_percent(block, "gc_disk_usage_threshold", client.gc_disk_usage_threshold);
    read_percent(block, "gc_inode_usage_threshold", client.gc_inode_usage_threshold);
    block.read_number("gc_max_allocs", client.gc_max_allocs, 0, large);
    read_unless_zero(block, "gc_parallel_destroys", client.gc_parallel_destroys, large);
    block.read("preferred_address_family", client.preferred_address_family);
    block.read("max_kill_timeout", client.max_kill_timeout);
    block.read_number("cpu_total_compute", client.cpu_total_compute, 0, large);
    block.read_number("memory_total_mb", client.memory_total_mb, 0, large);
    block.read_number("disk_total_mb", client.disk_total_mb, 0, large);
    block.read_number("disk_free_mb", client.disk_free_mb, 0, large);
    read_unless_zero(block, "min_dynamic_port", client.min_dynamic_port, 65535);
    read_unless_zero(block, "max_dynamic_port", client.max_dynamic_port, 65535);
    block.read("reservable_cores", client.reservable_cores);
    std::map<std::string, std::string> host_paths;
    block.read("chroot_env", host_paths);
    for (const drivers::DriverKind& kind : drivers::driver_kinds()) {
        if (!kind.uses_chroot_env || host_paths.empty()) continue;
        client.drivers[std::string{kind.name}]["chroot_env"] =
            drivers::ConfigValue::Object(host_paths.begin(), host_paths.end());
    }
    block.read("disable_remote_exec", client.disable_remote_exec);
    if (auto reserved = block.block("reserved")) read_reserved(*reserved, client);
    if (auto drain = block.block("drain_on_shutdown"))
        read_shutdown_drain(*drain, client.drain_on_shutdown);
    read_networks(block, client.network);
    read_join(block, client.join);
    read_task_file_settings(block, client, ignored);
    block.accept({"alloc_mounts_dir", "cpu_disable_dmidecode", "client_min_port", "client_max_port",
                  "users", "fingerprint", "log_file"},
                 ignored);
    block.finish();
}

}  // namespace

void read_configuration(ConfigBlock& root, Config& config, std::vector<std::string>& ignored) {
    read_unless_empty(root, "region", config.region);
    read_unless_empty(root, "datacenter", config.datacenter);
    read_unless_empty(root, "name", config.name);
    read_unless_empty(root, "data_dir", config.data_dir);
    read_log(root, config);
    read_update_check(root, ignored);
    read_unless_empty(root, "bind_addr", config.bind_addr);
    root.read("enable_debug", config.enable_debug);
    root.read("leave_on_interrupt", config.leave_on_interrupt);
    root.read("leave_on_terminate", config.leave_on_terminate);
    root.read("http_api_response_headers", config.http_api_response_headers);
    if (auto ports = root.block("ports")) {
        read_dns_port(*ports, "dns", config.dns);
        read_ports(*ports, config.ports);
    }
    if (auto addresses = root.block("addresses")) {
        read_dns_address(*addresses, "dns", config.dns);
        read_addresses(*addresses, config.addresses);
    }
    read_dns(root, config.dns);
    read_flight_recorder(root, config.flight_recorder);
    read_snapshot_schedule(root, config.snapshot_schedule);
    read_ui(root, config.ui, config.warnings);
    if (auto advertise = root.block("advertise")) read_addresses(*advertise, config.advertise);
    read_security(root, config.security, ignored);
    if (auto server = root.block("server")) {
        read_server_security(*server, config.security);
        read_server(*server, config.server, ignored);
    }
    if (auto client = root.block("client")) {
        read_client_security(*client, config.security);
        read_client(*client, config.client, ignored);
    }
    if (auto autopilot = root.block("autopilot"))
        read_autopilot(*autopilot, config.server.autopilot, ignored);
    read_telemetry(root, config, ignored);
    read_plugins(root, config.client, ignored);
    external::read_clusters(root, config, ignored);
    root.read("plugin_dir", config.client.plugin_dir);
    root.read("take_over", config.takes_over);
    root.read("cloud", config.cloud);
    if (!config.cloud.empty() && config.cloud != "aws" && config.cloud != "gce" &&
        config.cloud != "azure")
        root.refuse("cloud", "is \"" + config.cloud + "\"; write aws, gce or azure");
    root.accept({"eventlog", "rpc", "reporting", "sentinel", "server_join"}, ignored);
    root.finish();
}

bool is_enterprise_key(std::string_view path) {
    constexpr std::array paths{"reporting",
                               "sentinel",
                               "server.license_path",
                               "server.license_env",
                               "server.non_voting_server",
                               "server.redundancy_zone",
                               "server.upgrade_version",
                               "server.non_production",
                               "autopilot.enable_redundancy_zones",
                               "autopilot.disable_upgrade_migration",
                               "autopilot.enable_custom_upgrades"};
    return std::ranges::find(paths, path) != paths.end();
}

std::vector<KnownKey> known_keys() {
    std::vector<KnownKey> known;
    const ConfigSource source{"", nullptr, &known};
    hcl::Object plugins;
    for (const drivers::DriverKind& kind : drivers::driver_kinds())
        plugins.emplace(kind.name, hcl::Value::object({}));
    const hcl::Value empty = hcl::Value::object({});
    const auto inside = [](const char* name, hcl::Object object) {
        return hcl::Object{{name, hcl::Value::object(std::move(object))}};
    };
    ConfigBlock root{
        source,
        {},
        {{"plugin", hcl::Value::object(std::move(plugins))},
         {"keyring", hcl::Value::object({{"aead", empty}, {"transit", empty}, {"awskms", empty}})},
         {"audit", hcl::Value::object({{"sink", hcl::Value::object(inside("NAME", {}))},
                                       {"filter", hcl::Value::object(inside("NAME", {}))}})},
         {"client", hcl::Value::object(inside("host_network", inside("NAME", {})))}}};
    Config config;
    std::vector<std::string> ignored;
    read_configuration(root, config, ignored);
    return known;
}

}  // namespace drover::agent
