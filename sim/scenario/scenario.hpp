// A scenario as plain data: what the YAML file says, with every default filled in. Reading it is
// scenario_reader's work, acting on it the world's; this header is the vocabulary of both.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"
#include "sim/scenario/predicate.hpp"

namespace drover::sim {

struct Position {
    int line{};  // 1-based; 0 means: not from a file
    int column{};
    bool operator==(const Position&) const = default;
};

struct SeedRange {
    std::uint64_t first{1};
    std::uint64_t last{1};
    bool operator==(const SeedRange&) const = default;
};

struct Budget {
    Duration sim{std::chrono::minutes{30}};
    std::uint64_t events{20'000'000};
    Duration wall{std::chrono::minutes{5}};
    bool operator==(const Budget&) const = default;
};

struct NodeClass {
    std::string pool{"default"};
    std::string datacenter{"dc1"};
    std::string kind;  // the node's class
    std::uint32_t count{1};
    std::uint32_t racks{};  // over which they are dealt out: "r1", "r2", ... in their meta
    std::int64_t cpu_mhz{4000};
    std::int64_t memory_mib{8192};
    std::string device{"acme/gpu/one"};  // vendor/type/name
    std::uint32_t devices{};             // instances that are well
    std::uint32_t sick_devices{};        // and those that are not
    // Over which its cores (of 1000 MHz each) and devices are dealt out; 0: it does not say which
    // core is where, and tasks can have none to themselves.
    std::uint32_t memory_nodes{};
    std::uint32_t system_cores{};  // the first ones, kept for its system
    bool bridge{};                 // gives allocations networks of their own
    std::string release{};         // of its agents; empty: this build's
    bool operator==(const NodeClass&) const = default;
};

[[nodiscard]] inline std::string rack_name(std::uint32_t number) {
    return "r" + std::to_string(number);
}

// Knobs of the engines; absent ones keep the engine's default.
struct Knobs {
    std::optional<Duration> tick;
    std::optional<std::uint32_t> election_ticks;
    std::optional<Duration> heartbeat_ttl;
    std::optional<std::uint64_t> snapshot_entries;
    std::optional<std::uint64_t> snapshot_bytes;  // of the log, between two of them
    std::optional<std::uint64_t> trailing_entries;
    std::optional<std::uint64_t> snapshot_part_bytes;
    std::optional<std::uint64_t> max_message_bytes;  // 0: one entry a message
    std::optional<std::uint32_t> max_inflight_messages;
    std::optional<Duration> request_timeout;
    // Elections without pre-vote and lease: rarer states are reached without them.
    std::optional<bool> plain_elections;
    std::optional<bool> acl;
    std::optional<bool> eager_appends;  // every proposal is sent at once, by itself
    std::optional<bool> early_apply;    // what is committed is applied before it is durable here
    std::optional<std::uint32_t> schedulers;      // scheduling workers of each server
    std::optional<std::uint64_t> nodes_per_lane;  // from so many on, followers plan too
    std::optional<Duration> key_rotation;         // the age at which a root key is replaced
    bool operator==(const Knobs&) const = default;
};

struct Cluster {
    std::uint32_t servers{3};
    std::uint32_t raft_protocol{3};
    std::uint32_t level{};  // feature level that the servers support; 0: the release's own
    std::string release{};  // whose engine they run; empty: this build's
    // What their `retry_join` holds: names that lead to wherever the servers are, or the addresses
    // that they have at first.
    bool joins_names{};
    // So many servers form the cluster through the join handshake, and admit the others. 0: all
    // start as voters.
    std::uint32_t bootstrap_expect{};
    std::vector<NodeClass> nodes;
    Knobs knobs;
    bool operator==(const Cluster&) const = default;
};

struct LinkOptions {
    Distribution delay{Distribution::Kind::exponential,
                       std::chrono::microseconds{200},
                       std::chrono::milliseconds{1},
                       {}};
    Chance loss;
    Chance duplicate;
    Chance reorder;  // held back by up to ten times its delay
    bool operator==(const LinkOptions&) const = default;
};

// What holds on every link between two of these servers, counted from 1.
struct FarLink {
    std::vector<std::uint32_t> between;
    LinkOptions link;
    Position position{};
    bool operator==(const FarLink&) const = default;
};

struct DiskOptions {
    Distribution read;   // once, when a process starts and recovers
    Distribution write;  // before the sync of each batch
    Distribution fsync{Distribution::Kind::uniform,
                       std::chrono::microseconds{200},
                       std::chrono::milliseconds{2},
                       {}};
    bool operator==(const DiskOptions&) const = default;
};

struct TaskOptions {
    Distribution start{Distribution::Kind::exponential,
                       std::chrono::milliseconds{5},
                       std::chrono::milliseconds{50},
                       {}};
    Distribution stop{Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{500}, {}};
    Chance exit_chance;  // per simulated second of a running service task
    std::vector<int> exit_codes{1};
    Chance start_failure;
    Distribution pull;    // of an image that a node does not have yet
    Chance pull_failure;  // in the middle of it
    Chance network_failure;  // for an allocation with a network of its own
    // Of the data that an allocation takes over from another node.
    Distribution fetch{
        Distribution::Kind::uniform, std::chrono::seconds{1}, std::chrono::seconds{5}, {}};
    // Of a task's artifacts, of its first rendering, and of each cleanup.
    Distribution download{
        Distribution::Kind::uniform, std::chrono::milliseconds{100}, std::chrono::seconds{2}, {}};
    Chance download_failure;
    Distribution render{Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{20}, {}};
    Distribution destroy{
        Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{20}, {}};
    bool operator==(const TaskOptions&) const = default;
};

struct WorldOptions {
    LinkOptions servers;
    LinkOptions clients;
    std::vector<FarLink> far;  // the last one that names a link counts
    DiskOptions disk;
    // How long a scheduler works at a plan, while the cluster goes on.
    Distribution plan{
        Distribution::Kind::fixed, std::chrono::milliseconds{1}, std::chrono::milliseconds{1}, {}};
    TaskOptions tasks;
    // How long an engine takes for a step, a server's or a node agent's; what it hears meanwhile it
    // takes up together afterwards. Other threads compute these steps, so that a large run may use
    // all cores.
    Duration step{};
    bool operator==(const WorldOptions&) const = default;
};

enum class Family : std::uint8_t {
    loss,
    duplicate,
    delay,
    reorder,
    partition,
    pause,
    crash,
    crash_after_append,
    crash_in_write,
    node_loss,
    agent_crash,
    task_exit,
    one_entry_messages,
    tiny_inflight,
    small_snapshots,
    snapshot_parts,
    slow_disk,
    slow_plans,
    slow_steps,
    plain_elections,
    eager_appends,
    early_apply,
    membership,
    followers_plan,
    move,
    distance,
    drain,
    eligibility,
    scale,
    revert,
    dispatch,
    garbage,
    engine_restart,
    full_disk,
    template_change,
    rack_loss,
    datacenter_loss,
    slow_cleanups,
    task_requests,
    node_garbage,
    snapshot_damage,
    disk_errors,
    key_rotation,
    key_file,
    vault_outage,
    consul_outage
};

struct Swarm {
    bool enabled{};
    std::vector<Family> families;
    Chance share{500'000};
    bool unlimited{};  // no fault is kept recoverable, so only safety is judged
    Duration stability_min{std::chrono::milliseconds{200}};
    Duration stability_max{std::chrono::seconds{20}};
    bool operator==(const Swarm&) const = default;
};

// What becomes of allocations whose client cannot be reached; absent times are none.
struct DisconnectLoad {
    std::optional<Duration> lost_after;
    std::optional<Duration> stop_on_client_after;
    bool replace{true};
    std::string reconcile;
    bool operator==(const DisconnectLoad&) const = default;
};

// A service with provider "nomad" that has the job's name.
struct ServiceLoad {
    bool of_group{};                      // else of the task
    std::optional<Duration> check;        // its interval; absent: it has no check
    Duration ready_after{};               // a task listens so long after its start
    std::optional<Duration> hangs_after;  // and fails its check from then on
    std::uint32_t restart_limit{};        // of check_restart
    Duration shutdown_delay{};
    bool is_in_consul{};
    bool operator==(const ServiceLoad&) const = default;
};

// A task's `vault` block, and the role that it logs in with.
struct VaultLoad {
    std::string change_mode{"restart"};
    Duration token_ttl{std::chrono::seconds{30}};
    Duration lease_ttl{std::chrono::seconds{20}};
    std::optional<Duration> token_max_ttl, lease_max_ttl;
    bool operator==(const VaultLoad&) const = default;
};

struct JobLoad {
    Position position;
    std::string id;
    std::string type{"service"};
    std::uint32_t count{1};   // of each group
    std::uint32_t groups{1};  // "group", "group-2", all alike
    std::int32_t priority{50};
    Duration at{};
    std::optional<Duration> every;  // registered again, changed, with this period
    std::int64_t cpu_mhz{100};
    std::int64_t memory_mib{64};
    std::optional<std::int64_t> disk_mib;
    bool migrates{};  // its data go with it
    std::string namespace_{"default"};
    std::string pool{"default"};
    std::string node_kind;            // only on nodes of this class; empty: on all of the pool
    bool distinct_hosts{};            // no two allocations on one node
    std::string device{"gpu"};        // type, vendor/type or vendor/type/name
    std::uint32_t devices{};          // how many each task asks for
    std::uint32_t cores{};            // that each task has to itself, in place of `cpu`
    std::string network{"host"};      // or bridge: each allocation has an address of its own
    std::string numa{"none"};         // how it wants them and its devices: none, prefer, require
    std::optional<Duration> run_for;  // batch: how long a task runs; absent: two seconds
    int exit_code{};
    std::optional<std::uint32_t> restart_attempts;
    std::uint32_t max_parallel{1};
    std::uint32_t canary{};
    bool auto_promote{};
    bool auto_revert{};
    bool judged_by_hand{};  // nothing is healthy or not until an operator says so
    Duration min_healthy_time{std::chrono::seconds{1}};
    Duration healthy_deadline{std::chrono::seconds{60}};
    Duration progress_deadline{std::chrono::minutes{2}};
    bool reschedules{true};  // what failed is placed anew, at any time
    std::optional<DisconnectLoad> disconnect;
    std::optional<ServiceLoad> service{};
    // The change_mode of a template that reads variables; empty: the task has none.
    std::string template_mode{};
    std::optional<VaultLoad> vault{};  // the template then reads a leased secret instead
    bool has_artifact{};
    std::optional<Duration> identity_ttl{};  // absent: the task gets no identity
    std::string identity_change{"noop"};     // its change_mode
    bool rolls{};        // its templates restart it in turns
    std::string cron{};  // not empty: periodic, in UTC; a second in front, a year behind
    bool prohibit_overlap{};
    bool parameterized{};  // nothing runs until it is dispatched

    // What runs are jobs made from it, as many as there happen to be.
    [[nodiscard]] bool is_parent() const { return !cron.empty() || parameterized; }

    [[nodiscard]] bool on_every_node() const { return type == "system" || type == "sysbatch"; }
    bool operator==(const JobLoad&) const = default;
};

struct ClientLoad {
    Position position;
    std::string kind;  // cas-register; watcher: follows lists
    std::uint32_t count{1};
    std::uint32_t keys{1};
    Duration interval{std::chrono::milliseconds{100}};  // between the operations of one client
    bool operator==(const ClientLoad&) const = default;
};

struct Selector {
    enum class Kind : std::uint8_t {
        leader,
        follower,
        server,
        servers,
        majority,
        minority,
        random_server,
        server_of_release,    // the first one that runs it
        follower_of_release,  // the same, but for the leader
        node,
        nodes,
        random_node,
        datacenter,
        rack,
        holder
    };
    Kind kind{};
    std::uint32_t number{};  // which one, or how many; 1-based for server() and node()
    std::string job;         // holder(alloc=job[index])
    std::string pool;
    std::string release;  // empty: this build's
    std::string place{};  // the datacenter, or the rack

    [[nodiscard]] bool means_nodes() const { return kind >= Kind::node; }
};

enum class Verb : std::uint8_t {
    crash,
    stop,
    restart,
    kill,
    pause,
    partition,
    heal,
    lose,
    drain,
    undrain,
    upgrade,
    downgrade,
    finalize,
    rehearse,
    pause_evaluations,
    resume_evaluations,
    corrupt_version_file,
    register_job,
    stop_job,
    promote,
    fail_deployment,
    pause_deployment,
    resume_deployment,
    revert_job,
    scale_job,
    note_scaling,
    dispatch,
    force_launch,
    collect_garbage,
    mark_healthy,
    mark_unhealthy,
    make_eligible,
    make_ineligible,
    delete_evaluations,
    reject_jobs,
    accept_jobs,
    create_pool,
    delete_pool,
    create_namespace,
    delete_namespace,
    crash_after_append,
    remove_server,
    add_server,
    loss,
    delay,
    move,
    change_templates,
    restart_engine,
    fill_disk,
    fail_checks,
    save_snapshot,
    replace_servers,
    restore_snapshot,
    abandon_cluster,
    poison_job,
    restart_tasks,
    signal_tasks,
    pause_tasks,
    collect_allocations,
    disk_pressure,
    renew_identity,
    damage_snapshot,
    fail_write,
    fail_snapshots,
    rotate_key,
    add_key_file,
    fail_vault,
    fail_consul
};

// How Vault or Consul fails. `sealed` applies only to Vault.
enum class Outage : std::uint8_t { down, no_leader, flaky, data_loss, sealed };

// What a crash leaves of the batches that were written but not yet synced.
enum class Persist : std::uint8_t { any, none, all };

// What a task does when one of its templates has changed.
enum class ChangeMode : std::uint8_t { restart, signal, script };

// Follows the id of a step with a gap, in `after` and in its mark: its first target is meant.
inline constexpr std::string_view step_start = ".started";

struct Step {
    Position position;
    std::string id;
    std::optional<Duration> at;
    std::optional<Predicate> when;  // once, at the first moment that it holds
    Position when_position;
    std::optional<Duration> every;
    std::optional<std::string> after;  // id of another step
    Duration after_delay{};
    Verb verb{};
    std::vector<Selector> targets;
    std::optional<Duration> lasting;  // `for`
    std::optional<Duration> restart;  // back after this time; crash and lose call it `for` as well
    std::optional<Duration> gap;      // rolling: the targets one after the other, this far apart
    std::vector<Selector> from, to;   // one-way partition: nothing passes from these to those
    std::optional<std::uint32_t> raft_protocol;
    std::optional<bool> acl;
    std::optional<std::uint32_t> level;
    std::optional<std::string> release;  // empty: this build's
    std::optional<Duration> deadline;  // drain; absent: none, 0: at once
    bool ignore_system{};              // drain
    Persist persist{};
    [[nodiscard]] bool one_way() const { return !from.empty(); }
    std::string content;  // corrupt-version-file; dispatch: the token
    std::string job;
    std::string name;  // of a pool or namespace
    std::string pool;  // register-job: where it is to run from now on; empty: where it does
    std::optional<std::uint32_t> count;
    std::string group;        // promote: this one alone
    std::uint64_t version{};  // revert-job
    bool broken{};            // register-job: its tasks fail; change-templates: their checks
    ChangeMode mode{};        // change-templates
    Outage outage{};          // fail-vault, fail-consul
    bool full{};              // rotate-key: re-encrypts all variables
    Chance chance;
    std::optional<Distribution> distribution;
};

struct Phases {
    Duration chaos{std::chrono::seconds{60}};
    Duration converge{std::chrono::minutes{2}};
    bool core_is_quorum{};  // liveness: a random quorum alone must make it; the others stay dead
    bool operator==(const Phases&) const = default;
};

// always: conclusion, or within the time of every moment at which the premise began to hold.
// sometimes: the conclusion was seen at least once. eventually: within the time after the healing.
struct Assertion {
    Position position;
    std::string text;
    std::optional<Predicate> premise;
    Predicate conclusion;
    Duration within{};
};

struct Checks {
    bool raft{true};
    bool digest{true};
    bool durable{true};
    bool linearizable{true};
    bool double_placement{true};
    bool capacity{true};
    bool constraints{true};
    bool orphans{true};
    std::vector<Assertion> always;      // "P", or "P -> Q within D"
    std::vector<Assertion> sometimes;   // must be seen at least once over a sweep of seeds
    std::vector<Assertion> eventually;  // "P within D of liveness"
};

enum class Class : std::uint8_t {
    pass,
    safety,
    liveness,
    vacuous,
    nondeterministic,
    budget,
    crash
};

struct Expectation {
    Class verdict{Class::pass};
    std::string check;  // empty: any
};

// Test-only bugs that the engine can be told to have (raft::Config::Sabotage).
struct Sabotage {
    bool commit_old_term{};
    bool acknowledge_early{};
};

struct Scenario {
    std::string file;
    std::string name;
    bool large{};  // a world of minutes: run when it is asked for by name, left out of sweeps
    std::optional<std::uint64_t> seed;
    std::optional<SeedRange> seeds;
    Budget budget;
    Cluster cluster;
    WorldOptions world;
    Swarm swarm;
    std::vector<JobLoad> jobs;
    std::vector<ClientLoad> clients;
    std::vector<Step> timeline;
    Phases phases;
    Checks checks;
    Expectation expect;
    Sabotage sabotage;  // never read from a file

    // All that it names, but for this build's own.
    [[nodiscard]] std::set<std::string> releases() const;
};

}  // namespace drover::sim
