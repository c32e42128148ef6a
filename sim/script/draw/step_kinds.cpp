#include "sim/script/draw/step_kinds.hpp"

#include <algorithm>

namespace drover::sim {
namespace {

constexpr StepKind combination_table[]{
    {3, "peers", "suspect, target: <leader|<@server>><50% + suspect, target: servers>"},
    {1, "current", "damage-snapshot, target: <@server> & restart, target: <@server>"},
    {1, "", "corrupt-version-file, target: <@server> & restart, target: <@server>"},
    {40, "migrating,level 2",
     "drain, target: <@holder>, for: 40s <+|&> <disk-pressure, for: 40s|kill>, target: nodes"},
    {45, "catalog",
     "fail-checks, target: nodes, for: <16..50>s<30% ~ <kill|pause, for: 9s>, target: nodes>"},
    {30, "catalog",
     "fail-checks, target: nodes, for: <10..50>s + register-job, job: <@job><30%, in_place: true>"},
    {8, "",
     "<restart-tasks|signal-tasks|pause-tasks, for: <@time>>, target: nodes<50%, task: app><40% "
     "<+|&> kill, target: nodes>"},
    {6, "",
     "exit-tasks, target: <@holder> & exit-tasks, target: nodes & exit-tasks, target: nodes"},
    {4, "current", "<50%register-job, job: <@job> + >rot, target: nodes"},
    {15, "poststop", "register-job, job: <@job> + crash, target: nodes, restart: <1..3>s"},
    {2, "", "<restart-tasks|restart-tasks|signal-tasks|renew-identity>, target: <@node>"},
    {1, "", "<make-ineligible|make-eligible>, target: <@node>"},
    {12, "!finite", "register-job, job: <@job>, broken: true<70% & register-job, job: <@job>>"},
    {4, "", "stop-job, job: <@job>, purge: <true|false><70% & register-job, job: <@job>>"},
    {6, "canary", "register-job, job: <@job> & promote, job: <@job><20%, group: main>"},
    {2, "!finite",
     "register-job, job: <@job> & <fail-deployment|mark-healthy|mark-unhealthy>, job: <@job>"},
    {2, "!finite", "pause-deployment, job: <@job> & resume-deployment, job: <@job>"},
    // Garbage collection would remove a register, which is a dead job.
    {25, "rolling,catalog,!cas-register",
     "change-templates, job: <@job>, broken: true ~ collect-garbage ~ collect-garbage ~ "
     "change-templates, job: <@job>"},
    {1, "current", "register-job, job: <@job> + delete-evaluations, job: <@job>"},
    {8, "service",
     "change-templates, job: <@job>, for: <0..5>s, mode: <restart|signal|script><30% + kill, "
     "target: nodes>"},
    {1, "current", "<create|create|delete>-<pool|namespace>, name: spare"},
    // A restored hold would never end.
    {4, "current,!restores",
     "<|register-job, job: <@job> + |drain, target: <@holder>, deadline: 30s, for: 90s + >"
     "hold-cluster, for: <@time><60% + <@upset>>"},
    {3, "current", "allow-overlap<40% & disallow-overlap>"},
    {6, "current",
     "<|register-job, job: <@job> + |stop-job, job: <@job> + >stop-allocations, force: true, "
     "target: <<@node>|nodes><30% + kill, target: nodes> & register-job, job: <@job>, in_place: "
     "true"},
    {4, "", "exit-tasks, target: <@node>, code: <0|1|1|137><50% & exit-tasks, target: nodes>"},
    {2, "", "<pause|suspend>, target: <@machine>, for: <@time>"},
    {3, "!cas-register",
     "<jump|jump|jump|strobe>-clock, target: <@machine>, by: <|-><24h|<1..600>s>, for: <@time>"},
    // A node that these clients have purged does not return once all its servers are replaced.
    {12, "peers,current,!spare server,!administrator,!operator",
     "<tear-write|rot|misdirect|lose-write|fail-read|wipe|swap-disks>, target: <@server>"},
    {1, "peers,current,!spare server",
     "<fsync-lie|rollback-disk>, target: <@server>, for: <@time>"},
    {3, "peers", "<drop|hold>, messages: <@message><50%, <from|to>: <@server>>, for: <@time>"},
    {3, "",
     "<drop|hold>, messages: <allocation-report|node-heartbeat|query|response>, for: <@time>"},
    {2, "", "<clog, target: <@machine>|swizzle, target: [servers, nodes]>, for: <@time>"},
    {1, "peers", "<dup|reorder>, p: <5..50>%, for: <@time>"},
    {1, "", "<crash|partition>, target: datacenter(dc1), for: <@time>"},
    // These faults hit the same object while it is still affected by the first one.
    {25, "lock-holder,peers",
     "partition, target: leader, for: <20..40>s + pause, target: leader, for: <12..19>s"},
    {30, "stops alone",
     "partition, target: <@holder>, for: <100..160>s ~ kill, target: nodes ~ kill, target: nodes ~ "
     "kill, target: nodes"},
    {25, "stops alone,current",
     "partition, target: <@holder>, for: <130..240>s + <drain, target: <@holder>, for: 60s|"
     "stop-allocations, target: <@holder>|register-job, job: <@job>>"},
    {25, "stops alone,current,!cas-register",
     "partition, target: <@holder>, for: <130..240>s ~ <stop-job, job: <@job>, purge: "
     "<true|false>|jump-clock, target: servers, by: 10m, for: 60s> ~ collect-garbage + "
     "register-job, job: <@job>, in_place: true"},
    {30, "stops alone,current",
     "partition, target: <@holder>, for: 240s + suspend, target: <@holder>, for: <120..180>s"},
    {8, "stops alone,current",
     "crash, target: <@holder>, restart: <60..240>s ~ fence-node, target: nodes ~ fence-node, "
     "target: nodes"},
    {80, "csi-operator",
     "<partition, target: <@writer>, for|kill, target: <@writer>, restart>: <60..200>s<60% + "
     "<drain, for: 60s|stop-allocations>, target: <@writer>>"},
    {40, "csi-operator,!peers",
     "partition, target: <@writer>, for: <60..200>s + purge-node, target: <@writer>"},
    {30, "csi-operator",
     "crash, target: <@writer>, restart: <90..200>s ~ fence-node, target: nodes ~ fence-node, "
     "target: nodes"},
    // The snapshot shows work as running that has ended and was collected by the restore.
    {120, "restores,finite,!cas-register",
     "register-job, job: <@job> & save-snapshot + exit-tasks, target: nodes, code: 0 ~ "
     "collect-garbage + collect-allocations, target: nodes ~ restore-snapshot"},
    {60, "restores", "save-snapshot ~ restore-snapshot"},
    // The snapshot lacks a replacement that runs by the time of the restore.
    {40, "restores,service",
     "save-snapshot + stop-allocations, target: <@holder> ~ collect-allocations, target: nodes + "
     "restore-snapshot"},
    {80, "restores,csi-operator",
     "save-snapshot + drain, target: <@writer>, ignore_system: true, for: 10s ~ restore-snapshot"},
    {15, "administrator,current",
     "partition, target: <@node>, for: <60..200>s ~ purge-node, target: <@node>"},
    {6, "disconnect",
     "partition, target: <@holder>, for: <60..240>s & kill, target: nodes & kill, target: nodes"},
    {4, "",
     "fill-disk, target: <@node>, for: <3..9>s + <crash, target: <@node>, restart: "
     "1s|register-job, job: <@job>> & kill, target: <@node>"},
    {3, "peers", "register-job, job: <@job> + pause, target: follower, for: <15..60>s"},
    {3, "", "register-job, job: <@job><50%, in_place: true> + stop-job, job: <@other job>"},
    {3, "level 2",
     "drain, target: <@holder>, deadline: <10..60>s + crash, target: leader, restart: 2s"},
    {10, "finite",
     "hold, messages: allocation-report, for: <35..60>s ~ collect-allocations, target: nodes + "
     "kill, target: nodes"},
    {2, "",
     "stop-job, job: <@job> ~ collect-allocations, target: nodes + kill, target: nodes & "
     "register-job, job: <@job>"},
    {2, "", "register-job, job: <@job> + crash-in-write, target: nodes, restart: <10..2000>ms"},
    {20, "vault",
     "fail-vault, outage: down, for: <5..15>s + register-job, job: <@job><70% + kill, target: "
     "nodes>"},
    {20, "consul", "fail-consul, outage: <down|flaky>, for: <5..30>s + register-job, job: <@job>"},
    // These requests compete for a group's disruption budget.
    {14, "!finite,current",
     "restart-job, job: <@job> <+|+|&> <register-job, job: <@job>|drain, target: <@holder>, for: "
     "<@time>><20% & cancel-restart, job: <@job>>"},
    {14, "!finite,current",
     "<register-job, job: <@job>|drain, target: <@holder>, for: <@time>> <+|+|&> "
     "<restart-job|restart-job|change-templates|register-job>, job: <@job>"},
    {150, "service,current,!canary,slow plans",
     "scale-job, job: <@job>, count: <3|4> ~ register-job, job: <@job> + <restart-job, job: "
     "<@job>|drain, target: 'holder(alloc=<@job>[2])', for: <@time>>"},
    {250, "service,level 2,!canary,slow plans",
     "scale-job, job: <@job>, count: 4 ~ register-job, job: <@job> + drain, target: "
     "'holder(alloc=<@job>[<1|3>])', deadline: 0s, for: <1..9>s"},
    {100, "system,current,slow plans", "register-job, job: <@job> + restart-job, job: <@job>"},
    {30, "service,current",
     "scale-job, job: <@job>, count: <3|4> ~ restart-job, job: <@job> + drain, target: "
     "'holder(alloc=<@job>[<1|2>])', for: <@time>"},
    // Surges meet drains, rollouts and faults.
    {60, "surge",
     "<drain, target: <@holder><30%, deadline: <2..40>s>, for: <@time>|register-job, job: "
     "<@job>><60% <+|&> <@upset>>"},
    {40, "quotas",
     "set-quota, name: <main|main|side>, job: <@job>, <cpu|memory>: <200..9000><15%, pool: "
     "default><50% + register-job, job: <@job> + register-job, job: <@other job>>"},
    {20, "quotas,counted",
     "set-quota, name: main, job: <@job>, memory: <200..9000> & register-job, job: <@job>, count: "
     "5 <+|~> <set-quota, name: main, job: <@job>, memory: <200..30000>|<@upset>>"},
    // A job of low priority waits for the quota while the other one loses an allocation.
    {200, "rivals",
     "scale-job, job: major, count: 2 + scale-job, job: minor, count: 1 ~ set-quota, name: rivals, "
     "job: major, memory: <500|600> + scale-job, job: minor, count: 4 <60%+ register-job, job: "
     "major >& <exit-tasks, code: 1|exit-tasks, code: 1|drain, for: <@time>|partition, for: "
     "<30..120>s>, target: 'holder(alloc=major[0])'<30% & <stop-job, job: major|scale-job, job: "
     "major, count: 1> & register-job, job: major, count: 2, in_place: true>"},
    // The quota is raised after the progress deadline.
    {150, "rivals",
     "scale-job, job: major, count: 2 + scale-job, job: minor, count: 1 ~ set-quota, name: rivals, "
     "job: major, memory: <500|700> + <scale-job, job: major, count: 4|register-job, job: major, "
     "count: 4|register-job, job: major, change: memory> ~ set-quota, name: rivals, job: major, "
     "memory: 750 ~ <rebalance, goal: empty|exit-tasks, target: 'holder(alloc=major[0])', code: "
     "1|collect-allocations, target: nodes> ~ set-quota, name: rivals, job: major, memory: 3000"},
    {20, "service,current",
     "drain, target: <@holder>, for: 10s ~ rebalance<60%, goal: empty><60% <+|&> "
     "<cancel-rebalance|<@upset>|<@upset>>>"},
    // These faults call for replacements while a rollout is under way or halted.
    {14, "!finite,level 2",
     "register-job, job: <@job><60% + <fail|pause>-deployment, job: <@job>> <+|&> <exit-tasks, "
     "target: nodes, code: 1|drain, target: <@node>, deadline: 0s, for: <@time>>"},
    // These requests change the cluster while a plan is being computed.
    {30, "crowded",
     "stop-job, job: <@job>, purge: true + make-ineligible, target: node(1) & "
     "register-job, job: <@job> + make-eligible, target: nodes"},
    {40, "crowded",
     "stop-job, job: <@job>, purge: true + register-job, job: <@other job> ~ register-job, job: "
     "<@job> + stop-job, job: <@other job>"},
    {40, "crowded",
     "stop-job, job: <@job> + stop-job, job: <@other job> ~ register-job, job: <@job> + "
     "register-job, job: <@other job> + make-<in|>eligible, target: <@node>"},
    {10, "!finite",
     "register-job, job: <@job>, broken: true ~ register-job, job: <@job> + fail-deployment, job: "
     "<@job>"},
    {3, "level 2", "register-job, job: <@job> + drain, target: <@node>, for: <@time>"},
    {3, "counted", "register-job, job: <@job>, count: 5 + register-job, job: <@other job>"},
    {8, "finite",
     "register-job, job: <@job>, in_place: <true|false> + exit-tasks, target: nodes, code: 0"},
    // Two plans are computed at once, and want the same units of a node or the same quota.
    {200, "racers",
     "stop-job, job: left + stop-job, job: right / register-job, job: left + register-job, job: "
     "right"},
    {60, "racers",
     "<scale-job, job: left, count: <0|2|3> + scale-job, job: right, count: <2|3>|"
     "exit-tasks, target: nodes, code: 1|drain, target: 'holder(alloc=left[0])', for: <@time>>"},
    {250, "shared quota",
     "stop-job, job: left + stop-job, job: right + set-quota, name: both, job: left, memory: 300 + "
     "set-quota, name: both, job: right, memory: 300 / register-job, job: left, count: 2 + "
     "register-job, job: right, count: 2 & <stop-job, job: <left|right>|scale-job, job: "
     "<left|right>, count: <0|1>|exit-tasks, target: nodes, code: 1|set-quota, name: "
     "<both|both|side>, job: right, memory: <100..600>>"},
    // Something happens while a replacement waits for minutes.
    {150, "slow reschedule",
     "exit-tasks, target: <nodes|<@holder>>, code: 1 <&|~> <kill, target: leader, restart: 2s|"
     "register-job, job: <@job><60%, in_place: true>|drain, target: nodes, for: <@time>|"
     "collect-allocations, target: nodes|<@upset>>"},
    {40, "slow reschedule,!cas-register",
     "exit-tasks, target: nodes, code: 1 ~ collect-garbage ~ <exit-tasks, code: 1|kill>, target: "
     "nodes"},
    // Checks flap, which must restart `min_healthy_time` and the counts of `check_restart`.
    {70, "catalog",
     "<50%register-job, job: <@job> + ><@flap> / <@flap> / <@flap><50% / <@flap> / <@flap>>"},
    {40, "consul", "register-job, job: <@job> + <@flap> / <@flap> / <@flap>"},
    // A restarted agent must go on counting from the first start.
    {200, "run limit",
     "register-job, job: <@job> / <30%exit-tasks, target: nodes, code: 1 / >kill, target: nodes, "
     "restart: <<10..3000>ms|<3..30>s><40% / kill, target: nodes>"},
    // A drain is cancelled while its surge starts.
    {120, "surge",
     "<30%fail-checks, target: nodes, for: <5..40>s + >drain, target: <@holder>, for: "
     "<200..6000>ms<30% + kill, target: leader, restart: 2s><30% / drain, target: <@holder>, for: "
     "9s>"},
    // Only a timer ends these waits: the deadline of a drain, and the removal of a dead server.
    {20, "finite,level 2",
     "register-job, job: <@job> / drain, target: <@holder>, deadline: <2..15>s, for: <35..45>s"},
    {10, "catalog,level 2",
     "fail-checks, target: nodes, for: 45s + drain, target: <@holder>, deadline: <2..15>s, for: "
     "40s"},
    {4, "peers,current", "crash, target: follower, restart: <100..130>s"},
    // A rebalance moves by surges, which may fail.
    {60, "surge,service,current",
     "drain, target: <@holder>, for: 10s = rebalance, goal: empty<50% + fail-checks, target: "
     "nodes, for: <5..60>s><30% / <@upset>>"},
    // A new leader inherits the moves of a rebalance.
    {50, "service,current,!pinned",
     "drain, target: <@holder>, for: 10s ~ rebalance, goal: empty <+|+|/> <kill|stop>, target: "
     "leader, restart: <10..3000>ms"},
    // The key changes while variables that the old one has sealed are in flight.
    {60, "busy variables",
     "stall-disk, target: servers, for: <1..2>s + rotate-key, target: leader, full: <true|false>"},
    // Requests about a node meet plans that are in the log and not yet applied.
    {12, "current",
     "<register-job, job: <@job>|stop-allocations, target: <@holder>> + stall-disk, target: "
     "servers, for: <500..1800>ms + <drain, target: <@node><50%, deadline: 0s>, for: <@time>|"
     "make-ineligible, target: nodes, for: <@time>|<move|kill>, target: nodes>"},
    // An unreachable node's allocation meets its replacement, after something has hit either.
    {130, "disconnect",
     "partition, target: <@holder>, for: <55..130>s<70% = <exit-tasks, target: nodes, code: 1|"
     "exit-tasks, target: <@node>, code: 1|stop-allocations, target: nodes|partition, target: "
     "<@node>, for: <50..90>s|register-job, job: <@job><50%, in_place: true>|<@upset>>>"},
    {30, "disconnect", "register-job, job: <@job> + partition, target: <@node>, for: <55..200>s"},
    // A canary fails, moves or loses its place around its promotion.
    {60, "canary",
     "register-job, job: <@job> / <exit-tasks, target: <@node>, code: 1|drain, target: <@node>, "
     "deadline: 0s, for: 9s|stop-allocations, target: <@node>|<@upset>> <+|/> promote, job: "
     "<@job>"},
    // A failure crosses a move or a change of the count.
    {30, "service,current",
     "<drain, target: <@holder>, for: <@time>|scale-job, job: <@job>, count: 4 ~ scale-job, job: "
     "<@job>, count: <1|2>> <+|/> exit-tasks, target: <nodes|<@node>>, code: 1"},
    {50, "finite,slow plans",
     "<register-job, job: <@job>|drain, target: nodes, deadline: 0s, for: 9s> + exit-tasks, "
     "target: nodes, code: 0"},
    {15, "slow plans,!cas-register",
     "register-job, job: <@job> + stop-job, job: <@job>, purge: true + collect-garbage / "
     "register-job, job: <@job>"},
    {50, "periodic,!cas-register",
     "jump-clock, target: <servers|leader>, by: <|-><2..30>m, for: <10..70>s<40% / kill, target: "
     "leader, restart: 2s>"},
    {5, "",
     "exit-tasks, target: nodes, code: 1 + <restart-tasks|kill|pause-tasks, for: 3s>, target: "
     "nodes"},
    {120, "import",
     "<|register-job, job: <@job> <+|/> |exit-tasks, target: nodes, code: 1 + |drain, target: "
     "<@holder>, for: 60s / >import-cluster, for: <5..40>s <&|~> <kill, target: "
     "nodes|change-templates, "
     "job: <@job>|<@upset>>"},
};

constexpr StepKind handover_table[]{
    // A restart and a drain take the disruption budget while an update is being planned.
    {1, "trio",
     "register-job, job: trio + restart-job, job: trio ~ restart-job, job: trio + register-job, "
     "job: trio ~ register-job, job: trio + drain, target: 'holder(alloc=trio[2])', for: <5..20>s"},
    {1, "singleton,current,!cas-register",
     "partition, target: <@single>, for: 200s ~ stop-job, job: single, purge: true ~ "
     "collect-garbage ~ collect-garbage + register-job, job: single"},
    {1, "singleton,current,!cas-register",
     "partition, target: <@single>, for: 200s ~ collect-garbage ~ collect-garbage ~ jump-clock, "
     "target: servers, by: 10m, for: 60s"},
    {1, "singleton,current",
     "partition, target: <@single>, for: 240s + suspend, target: <@single>, for: <120..170>s"},
    {1, "roamer",
     "partition, target: 'holder(alloc=roamer[0])', for: <55..80>s<50% = <restart-tasks|"
     "stop-allocations|exit-tasks, code: 1|partition, for: 50s>, target: <@node>>"},
    {6, "import", "import-cluster, for: <5..40>s"},
    {2, "csi-operator",
     "<partition, target: <@writer>, for|kill, target: <@writer>, restart>: <90..150>s"},
    {6, "restores,singleton,!cas-register",
     "save-snapshot + drain, target: <@single>, for: 120s ~ collect-garbage ~ collect-garbage ~ "
     "restore-snapshot"},
    {12, "restores,csi-operator,!cas-register",
     "save-snapshot + drain, target: <@writer>, ignore_system: true, for: 90s ~ collect-garbage ~ "
     "restore-snapshot"},
};

}  // namespace

std::vector<StepKind> step_kinds(VerbTable verbs) {
    std::vector<StepKind> singles, all{std::begin(combination_table), std::end(combination_table)};
    for (const Verb* verb : verbs) singles.insert(singles.end(), verb->draws);
    std::ranges::stable_sort(singles, {}, &StepKind::rank);
    for (const StepKind& kind : singles) {
        const std::size_t before = std::min(kind.rank - 1, all.size());
        all.insert(all.begin() + static_cast<std::ptrdiff_t>(before), kind);
    }
    return all;
}

std::span<const StepKind> handover_kinds() { return handover_table; }

}  // namespace drover::sim
