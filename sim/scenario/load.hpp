// The section `load` of a scenario: its jobs and clients.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/position.hpp"

namespace drover::schema {
class Job;
class Node;
}  // namespace drover::schema

namespace drover::sim {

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
    bool rolls{};                            // its templates restart it in turns
    std::string cron{};  // not empty: periodic, in UTC; a second in front, a year behind
    bool prohibit_overlap{};
    bool parameterized{};  // nothing runs until it is dispatched

    // The job of a job file, with its tasks' behaviour in their environment; null without a file.
    // The members above then only summarize it.
    std::shared_ptr<const schema::Job> spec{};
    // The job files that steps submit for it. The summary covers what they need too.
    std::vector<std::shared_ptr<const schema::Job>> later_specs{};
    bool is_imported{};  // it is in the state from the start
    bool may_wait{};     // the run passes even if the job stays blocked for lack of capacity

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
    Duration older_than{std::chrono::minutes{1}};       // of the waits that a wait-operator ends
    bool operator==(const ClientLoad&) const = default;
};

// Returns one entry for each client of this kind.
[[nodiscard]] inline std::vector<ClientLoad> clients_of(const std::vector<ClientLoad>& loads,
                                                        std::string_view kind) {
    std::vector<ClientLoad> clients;
    for (const ClientLoad& load : loads) {
        if (load.kind == kind) clients.insert(clients.end(), load.count, load);
    }
    return clients;
}

}  // namespace drover::sim
