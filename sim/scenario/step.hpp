// One step of a scenario's timeline, as plain data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"
#include "sim/scenario/message_kinds.hpp"
#include "sim/scenario/position.hpp"
#include "sim/scenario/predicate.hpp"

namespace drover::sim {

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
        server_datacenter,
        site,  // the servers and the nodes of a datacenter
        node,
        nodes,
        random_node,
        datacenter,
        rack,
        named_node,
        holder
    };
    Kind kind{};
    std::uint32_t number{};  // which one, or how many; 1-based for server() and node()
    std::string job;         // holder(alloc=job[index])
    std::string pool;
    std::string release;  // empty: this build's
    std::string place{};  // the datacenter, the rack, or the node's name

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
    suspect,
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
    hold_cluster,
    release_cluster,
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
    stop_allocations,
    purge_node,
    fence_node,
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
    fail_consul,
    jump_clock,
    drift_clock,
    strobe_clock,
    suspend,
    slow,
    crash_in_write,
    crash_at,
    exit_tasks,
    tear_write,
    rot,
    misdirect,
    lose_write,
    fail_read,
    wipe,
    fsync_lie,
    rollback_disk,
    swap_disks,
    stall_disk,
    drop,
    hold,
    release,
    replay,
    limit_rate,
    clog,
    swizzle,
    dup,
    reorder,
    restart_job,
    cancel_restart,
    set_quota,
    delete_quota,
    rebalance,
    cancel_rebalance,
    allow_overlap,
    disallow_overlap,
    end_wait,
};

// How Vault or Consul fails. `sealed` applies only to Vault.
enum class Outage : std::uint8_t { down, no_leader, flaky, data_loss, sealed };

// What a crash leaves of the batches that were written but not yet synced.
enum class Persist : std::uint8_t { any, none, all };

// What a task does when one of its templates has changed.
enum class ChangeMode : std::uint8_t { restart, signal, script };

// Follows the id of a step with a gap, in `after` and in its mark: its first target is meant.
inline constexpr std::string_view step_start = ".started";

// How a partition divides its targets.
enum class PartitionShape : std::uint8_t { split, ring, bridge, groups };

struct Step {
    Position position;
    std::string id;
    std::string text;        // its verb and keys, for people
    std::uint32_t round{1};  // the chaos phase from whose start `at` counts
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
    std::optional<Duration> deadline;    // drain; absent: none, 0: at once
    bool ignore_system{};                // drain
    Persist persist{};
    [[nodiscard]] bool one_way() const { return !from.empty(); }
    std::string content;  // corrupt-version-file; dispatch: the token
    std::string job;
    std::string name;  // of a pool or namespace
    std::string pool;  // register-job: where it is to run from now on; empty: where it does
    std::optional<std::uint32_t> count;
    std::string group;        // promote: this one alone
    std::string task;         // of a request to a node; empty: all tasks
    std::uint64_t version{};  // revert-job
    bool broken{};            // register-job: its tasks fail; change-templates: their checks
    ChangeMode mode{};        // change-templates
    Outage outage{};          // fail-vault, fail-consul
    bool full{};              // rotate-key: re-encrypts all variables
    bool purge{};             // stop-job
    std::string change;       // register-job: the only attribute that changes
    bool in_place{};          // register-job: the change replaces no task
    bool is_optional{};       // the run is not vacuous if the step finds nothing to act on
    bool all_tasks{};         // restart-tasks: also those that have ended
    bool is_exclusive{true};  // no other fault restarts the machine before this one ends
    bool is_unsafe{};         // the disk forgets writes even if no other server has them
    PartitionShape shape{};
    Duration offset{}, period{};  // of a clock
    std::int64_t drift_ppm{};
    std::uint64_t point{}, kept_writes{};  // crash-at
    std::int64_t cpu_mhz{}, memory_mb{};   // set-quota
    std::string goal;                      // rebalance
    std::string wait_kind;                 // end-wait; empty: any
    bool force{};                          // stop-allocations
    int exit_code{};
    MessageKinds messages;
    std::uint64_t bytes_per_second{}, queue_bytes{};
    Chance chance;
    std::optional<Distribution> distribution;
};

}  // namespace drover::sim
