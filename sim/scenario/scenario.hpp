// A scenario as plain data: what the YAML file says, with every default filled in. Reading it is
// scenario_reader's work, acting on it the world's; this header is the vocabulary of both.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"
#include "sim/scenario/family.hpp"
#include "sim/scenario/load.hpp"
#include "sim/scenario/position.hpp"
#include "sim/scenario/predicate.hpp"
#include "sim/scenario/step.hpp"
#include "sim/scenario/world_options.hpp"

namespace drover::sim {

struct ImportedState;
struct RegionsScenario;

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
    std::int64_t device_memory_mib{};    // 0: the devices have no such attribute
    // Over which its cores (of 1000 MHz each) and devices are dealt out; 0: it does not say which
    // core is where, and tasks can have none to themselves.
    std::uint32_t memory_nodes{};
    std::uint32_t system_cores{};  // the first ones, kept for its system
    bool bridge{};                 // gives allocations networks of their own
    std::string release{};         // of its agents; empty: this build's
    std::map<std::string, std::string> attributes{}, meta{};
    std::shared_ptr<const schema::Node> imported{};  // if set, the class is this one node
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
    std::optional<std::uint64_t> gc_max_allocs;   // finished allocations that a node keeps
    std::optional<Duration> key_rotation;         // the age at which a root key is replaced
    std::optional<Duration> snapshot_interval;    // of the leader's scheduled snapshots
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
    std::vector<std::string> datacenters{"dc1"};  // assigned to the servers in turn
    std::vector<NodeClass> nodes;
    Knobs knobs;
    std::shared_ptr<const ImportedState> state{};  // null: the cluster starts empty
    std::string region{"global"};
    bool operator==(const Cluster&) const = default;
};

struct Swarm {
    bool enabled{};
    std::vector<Family> families;
    Chance share{500'000};
    bool unlimited{};  // no fault is kept recoverable, so only safety is judged
    Duration stability_min{std::chrono::milliseconds{200}};
    Duration stability_max{std::chrono::seconds{20}};
    std::string draw;  // not empty: each seed draws a whole scenario; see sim/script/draw
    std::vector<std::string> releases;  // that a drawn cluster may start with
    bool operator==(const Swarm&) const = default;
};

struct Phases {
    Duration chaos{std::chrono::seconds{60}};
    Duration converge{std::chrono::minutes{2}};
    bool core_is_quorum{};  // liveness: a random quorum alone must make it; the others stay dead
    bool cuts_off_others{};  // they run instead, but cannot reach that quorum
    // A further chaos phase. It begins when the cluster has converged after the one before.
    struct Round {
        Duration converge{std::chrono::minutes{2}};
        Duration chaos{std::chrono::seconds{60}};
        bool operator==(const Round&) const = default;
    };
    std::vector<Round> later_rounds{};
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
    std::string since{};  // the mark of the step from which an "eventually" counts instead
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
    bool model{true};       // never read from a file; a prediction does without the model
    bool imported_tasks{};  // no steady task of an imported state may stop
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
    bool has_job_files{};
    std::vector<ClientLoad> clients;
    VerbTable verbs;  // all that a step may name
    std::vector<Step> timeline;
    Phases phases;
    Checks checks;
    Expectation expect;
    std::vector<std::string> warnings;  // about its job files
    // Null for a single cluster. Otherwise the sections above are those of the first region.
    std::shared_ptr<const RegionsScenario> regions;
    bool is_region{};
    std::vector<std::string> shared_jobs;  // the IDs of the multiregion jobs
    Sabotage sabotage;  // never read from a file

    // All that it names, but for this build's own.
    [[nodiscard]] std::set<std::string> releases() const;
};

}  // namespace drover::sim
