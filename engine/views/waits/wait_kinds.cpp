#include "engine/views/waits/wait_kinds.hpp"

#include <algorithm>
#include <array>

namespace drover::views {
namespace {

using enum WaitKind;

constexpr std::array all_wait_rules{
    WaitRule{predecessor, "predecessor",
             "A start waits for the allocation that holds its name, port, memory or volume",
             "That allocation's `stop` has ended", "`alloc stop -force` of the holder"},
    WaitRule{stop, "stop", "A stop waits for its delays, its tasks and its `poststop` tasks",
             "`shutdown_delay` and `kill_timeout` have passed, and each `poststop` task has "
             "finished or [is given up](#poststop-tasks)",
             "`alloc stop -force`"},
    WaitRule{fence, "fence",
             "A replacement waits for an unreachable node with `stop_on_client_after`",
             "That node has had the time to stop the old allocation, or reports its end",
             "`node fence`"},
    WaitRule{restore, "restore", "A start waits for a node to confirm a restored snapshot",
             "The node has stopped what the snapshot lacks. If it is down, the wait for a name "
             "ends like a `fence`, but not the wait for a volume",
             "`node fence`"},
    WaitRule{volume, "volume", "A start waits for a CSI volume that a lost node has mounted",
             "The plugin or `stop_on_client_after` has fenced that node, or the node returns and "
             "unmounts the volume",
             "`volume detach`"},
    WaitRule{start, "start",
             "An allocation waits for a download, a template, a `prestart` task, a plugin, its "
             "restart delay or a check",
             "That has happened", "`alloc stop`, or `var put` for a missing variable"},
    WaitRule{pause, "pause", "A task waits for its schedule, or an operator has paused it",
             "Its schedule opens", "`alloc pause -state=run`"},
    WaitRule{reschedule, "reschedule", "A failed allocation waits for its replacement",
             "Its reschedule delay has passed, if an attempt is left",
             "`job eval -force-reschedule`"},
    WaitRule{disconnect, "disconnect", "An allocation waits for its disconnected node",
             "The node returns, `lost_after` has passed, or `replace` gives it a replacement",
             "`alloc stop`"},
    WaitRule{
        capacity, "capacity", "A placement waits for a node that it fits on",
        "Such a node joins, or gets room",
        "`job scale` to what fits, `deployment fail`, `job revert`, or else `job stop`. Adding "
        "a node gives up nothing"},
    WaitRule{quota, "quota", "A placement waits for room in a [quota](guides/quotas.md)",
             "Other work under that quota ends", "`quota set`"},
    WaitRule{drain, "drain",
             "A drain waits for the [disruption budget](guides/disruptions.md), or for batch work",
             "The named instance serves, the work has finished, or the drain's deadline passes",
             "`node drain -enable -force`"},
    WaitRule{budget, "budget",
             "A deployment, a rolling restart or a rebalance waits for the disruption budget",
             "The named instance serves", "`alloc stop` of the allocation whose turn is next"},
    WaitRule{surge, "surge",
             "An old allocation waits for its [surge](guides/disruptions.md#start-before-stop)",
             "A surge is healthy, the deployment fails, or the drain's deadline passes",
             "`alloc stop` of the old allocation"},
    WaitRule{promotion, "promotion", "A deployment waits for the promotion of its canaries",
             "Never, without `auto_promote`", "`deployment promote`"},
    WaitRule{deployment, "deployment",
             "A deployment is paused or has failed, or waits for its canaries, another region or a "
             "manual verdict",
             "The canaries are healthy, or the other region has finished",
             "`deployment resume`, `unblock` or `fail`, or `job revert`"},
    WaitRule{scheduler, "scheduler", "An evaluation waits for a scheduler that is paused or held",
             "Never", "`operator scheduler set-config` or `operator migrate release`"},
};

static_assert(all_wait_rules.size() == static_cast<std::size_t>(scheduler) + 1);
static_assert(std::ranges::is_sorted(all_wait_rules, {}, &WaitRule::kind));

}  // namespace

std::span<const WaitRule> wait_rules() { return all_wait_rules; }

std::string_view name_of(WaitKind kind) {
    return all_wait_rules[static_cast<std::size_t>(kind)].name;
}

}  // namespace drover::views
