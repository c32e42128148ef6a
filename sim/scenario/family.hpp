// The families of random faults that a swarm can list.
#pragma once

#include <cstdint>

namespace drover::sim {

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

}  // namespace drover::sim
