// The agent's configuration: defaults, then files in the order given (HCL or JSON; a folder's files
// in alphabetic order), then command-line flags. Later ones override, lists of addresses add up.
// Every key that Nomad knows is accepted; one that does nothing yet is told in a warning. Durations
// are strings in files and nanoseconds here.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/blocks/networks.hpp"
#include "agent/config/blocks/snapshot_schedule.hpp"
#include "agent/config/blocks/task_files.hpp"
#include "agent/config/blocks/ui.hpp"
#include "agent/config/security.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/plugin/config.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/client/handover/self_drain.hpp"
#include "engine/control/autopilot.hpp"

namespace drover::agent {

struct Ports {
    std::uint16_t http{4646};
    std::uint16_t rpc{4647};
    std::uint16_t serf{4648};
};
struct Addresses {
    std::string http, rpc, serf;  // empty: bind_addr
};

// Whom to join: start_join, retry_join and what belongs to them, in server_join or beside it.
struct JoinBlock {
    std::vector<std::string> start;  // the agent does not start where nobody answers
    std::vector<std::string> retry;
    Duration retry_interval{std::chrono::seconds{1}};
    std::uint32_t retry_max{};  // rounds in vain after which the agent gives up; 0: never

    [[nodiscard]] std::vector<std::string> all() const {
        std::vector<std::string> addresses{start};
        addresses.insert(addresses.end(), retry.begin(), retry.end());
        return addresses;
    }
};

// default_scheduler_config: what a new cluster begins with.
struct FirstScheduling {
    bool told{};
    std::string algorithm{"binpack"};
    bool memory_oversubscription{}, reject_jobs{}, pause{};
    bool preempts_for_system{true}, preempts_for_sysbatch{}, preempts_for_batch{};
    bool preempts_for_service{};
    std::uint32_t node_limit{};
};

struct SearchBlock {
    bool fuzzy_enabled{true};
    std::int32_t limit_query{20}, limit_results{100}, min_term_length{2};
};

struct ServerBlock {
    bool enabled{};
    std::string data_dir;  // Config::server_dir() is a link to it; empty: that is a folder
    std::uint32_t bootstrap_expect{};
    std::uint32_t raft_protocol{3};
    std::uint32_t raft_multiplier{1};
    std::uint64_t raft_snapshot_threshold{8192};
    std::uint64_t raft_trailing_logs{10240};
    // The feature level to work at, for rehearsals of the next release; 0: this release's own.
    std::uint32_t supported_feature_level{};
    std::string authoritative_region{};  // empty: this region
    bool finalize_upgrades{};  // by itself, once every server supports a higher level
    // How many plans this server makes at a time once the cluster has nodes enough for several
    // (control::Config::nodes_per_lane), for its leader too; 0: for itself alone, as a leader.
    std::uint32_t num_schedulers{1};
    JoinBlock join;
    Duration heartbeat_grace{std::chrono::seconds{10}};
    // How long something must have been over before it is forgotten, and how often that is asked.
    Duration job_gc_interval{std::chrono::minutes{5}};
    Duration job_gc_threshold{std::chrono::hours{4}};
    Duration eval_gc_threshold{std::chrono::hours{1}};
    Duration batch_eval_gc_threshold{std::chrono::hours{24}};
    Duration deployment_gc_threshold{std::chrono::hours{1}};
    Duration node_gc_threshold{std::chrono::hours{24}};
    std::int64_t job_max_count{50'000};     // allocations that one job may ask for
    std::uint32_t job_tracked_versions{6};  // untagged versions of a job that are kept
    Duration min_heartbeat_ttl{std::chrono::seconds{10}};
    Duration failover_heartbeat_ttl{std::chrono::seconds{300}};
    double max_heartbeats_per_second{50};
    // plan_rejection_tracker: nodes that refuse so many plans in so long take no more of them.
    bool tracks_plan_rejections{};
    std::uint32_t plan_rejection_threshold{100};
    Duration plan_rejection_window{std::chrono::minutes{5}};
    std::int32_t job_default_priority{50}, job_max_priority{100};
    std::int64_t job_max_source_size{std::int64_t{1} << 20};
    bool enable_event_broker{true};
    std::uint32_t event_buffer_size{100};
    SearchBlock search;
    FirstScheduling first_scheduling;
    control::AutopilotConfig autopilot;  // its block stands beside `server` in the files
};

using client::ShutdownDrain;

// A `plugin` block as a program in plugin_dir gets it.
struct PluginBlock {
    std::vector<std::string> args;
    std::string config_json = "{}";
    bool is_built_in = false;  // without such a program, a built-in driver reads it
};

struct ClientBlock {
    bool enabled{};
    std::string state_dir, alloc_dir;  // empty: below data_dir
    std::vector<std::string> servers;  // RPC addresses; port 4647 where none is given
    // More of the same. Tries to register begin close to each other, and get this far apart.
    JoinBlock join{{}, {}, std::chrono::seconds{15}, {}};
    std::string node_class;
    std::string node_pool{"default"};
    std::map<std::string, std::string> meta;
    std::map<std::string, std::string> options;
    Duration gc_interval{std::chrono::minutes{1}};
    std::uint32_t gc_disk_usage_threshold{80}, gc_inode_usage_threshold{70};  // percent
    std::uint32_t gc_max_allocs{50};  // ended ones that keep their files
    std::uint32_t gc_parallel_destroys{2};
    // Where the control groups of tasks go; the node's host empties it where it can make none.
    std::string cgroup_parent{"nomad"};
    std::string network_interface;
    std::string preferred_address_family;  // ipv4, ipv6; empty: IPv4 where there is one
    Duration max_kill_timeout{std::chrono::seconds{30}};
    bool disable_remote_exec{};
    std::int32_t node_max_allocs{};  // 0: no limit
    bool default_ineligible{};       // when it first registers
    bool no_host_uuid{true};         // false: a new node takes the machine's id for its own
    bool service_discovery{true};    // false: it runs no services of the provider "nomad"
    std::int64_t network_speed{};    // Mbit/s; 0: detected
    std::optional<ShutdownDrain> drain_on_shutdown;
    std::int64_t cpu_total_compute{}, memory_total_mb{};  // 0: detected
    std::int64_t disk_total_mb{}, disk_free_mb{};         // 0: detected
    std::int64_t reserved_cpu{}, reserved_memory{}, reserved_disk{};
    std::string reserved_ports;
    std::string reserved_cores;    // "0-1,4"
    std::string reservable_cores;  // those that a task may have to itself; empty: all
    std::uint16_t min_dynamic_port{20000}, max_dynamic_port{32000};
    TemplateRules templates;
    ArtifactRules artifacts;
    HostVolumes host_volumes;
    std::string host_volumes_dir, host_volume_plugin_dir;  // empty: below data_dir
    std::string common_plugin_dir;                         // empty: below data_dir
    std::optional<std::vector<std::string>> secret_plugin_env_allowlist;
    bool gc_volumes_on_node_gc = false;
    network::NetworkOptions network;
    std::map<std::string, drivers::Config> drivers;  // options of their plugin blocks, by name
    std::string plugin_dir;                          // empty: below data_dir
    std::map<std::string, PluginBlock> plugins;

    // Globs of the agent's own variables that no task inherits.
    [[nodiscard]] std::vector<std::string> environment_denylist() const;
    // The options "driver.allowlist" and "driver.denylist" decide this.
    [[nodiscard]] bool offers_driver(const std::string& name) const;
    // The options "fingerprint.allowlist" and "fingerprint.denylist" decide this.
    [[nodiscard]] bool fingerprints(const std::string& name) const;
    // The options "user.denylist" and "user.checked_drivers" decide this.
    [[nodiscard]] bool denies_user(const std::string& driver, const std::string& user) const;
};

// The answers to SERVICE.service.DOMAIN.
struct DnsBlock {
    bool enabled{};
    std::string address{"127.0.0.1"};
    std::uint16_t port{4653};
    std::string domain{"drover"};
    Duration ttl{};
};

struct FlightRecorderBlock {
    bool enabled{};
    std::string public_key_file;
    std::string dir;  // empty: recordings in the data directory
    std::uint64_t max_bytes{std::uint64_t{1} << 30};
    std::uint32_t max_files{3};
};

// The `consul` and `vault` blocks; agent/config/consul_vault.hpp.
struct ExternalClusters;

// What the files say of a key, without the value, which may be a secret.
struct WrittenKey {
    std::size_t digest{};
    bool is_list{};
    friend bool operator==(const WrittenKey&, const WrittenKey&) = default;
};
using WrittenKeys = std::map<std::string, WrittenKey>;  // by path: "server.heartbeat_grace"

// The `telemetry` block; agent/config/telemetry.hpp.
struct Telemetry;

struct Config {
    std::string region{"global"};
    std::string datacenter{"dc1"};
    std::string name;      // empty: the host's name
    std::string data_dir;  // empty in dev mode: a temporary one, removed at the end
    std::string log_level{"INFO"};
    bool log_json{};
    std::string bind_addr;  // empty: every address of both families; "0.0.0.0" means IPv4
    Ports ports;
    Addresses addresses;
    Addresses advertise;
    bool enable_debug{};
    bool leave_on_interrupt{}, leave_on_terminate{};
    std::map<std::string, std::string> http_api_response_headers;
    bool dev_mode{};
    std::string cloud;             // aws, gce or azure; empty: no metadata service is asked
    bool takes_over{};             // data_dir was given as that of a Nomad agent
    std::string nomad_client_dir;  // see place_beside_nomad()
    SecuritySettings security;
    LogOutputs log_outputs;
    std::shared_ptr<const Telemetry> telemetry;  // null: there is no such block
    DnsBlock dns;
    FlightRecorderBlock flight_recorder;
    SnapshotScheduleBlock snapshot_schedule;
    UiSettings ui;
    std::shared_ptr<const ExternalClusters> external;  // null: there is no such block
    ServerBlock server;
    ClientBlock client;
    std::vector<std::string> files;  // that were read
    WrittenKeys written;
    std::vector<std::string>
        warnings;  // accepted keys without effect, and what else is worth a word

    [[nodiscard]] std::string server_dir() const { return data_dir + "/server"; }
    [[nodiscard]] std::string client_dir() const {
        return client.state_dir.empty() ? data_dir + "/client" : client.state_dir;
    }
    [[nodiscard]] std::string alloc_dir() const {
        return client.alloc_dir.empty() ? data_dir + "/alloc" : client.alloc_dir;
    }
    [[nodiscard]] bool has_join_addresses() const {
        return server.enabled ? !server.join.all().empty()
                              : !client.servers.empty() || !client.join.all().empty();
    }
    // Whether only Consul can tell this agent where the servers are.
    [[nodiscard]] bool needs_consul() const {
        return !has_join_addresses() && (!server.enabled || server.bootstrap_expect != 1);
    }
};

[[nodiscard]] Config dev_config();

// Merges one file or every .hcl and .json file of a folder. Errors: file:line,column and the line.
[[nodiscard]] Result<void> merge_path(Config& config, const std::string& path);
// The same for text; `name` tells by its ending whether it is JSON.
[[nodiscard]] Result<void> merge_text(Config& config, const std::string& name,
                                      std::string_view text);
// What cannot work is refused here: field, value, remedy.
[[nodiscard]] Result<void> check(const Config& config);

// Applies the log settings of a configuration.
[[nodiscard]] inline Result<void> configure_log(const Config& config) {
    return configure_log(config.log_level, config.log_json, config.log_outputs);
}

}  // namespace drover::agent
