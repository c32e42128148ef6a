#include "sim/scenario/excuses.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

constexpr Excuse excuse_table[]{
    // ---- placement and rollouts

    {"converge", "new-launch", 10min, "A periodic job launches as fast as the cluster works."},
    {"converge", "between-runs", 5min,
     "A task that fails for ever or has a schedule is about to run again."},
    {"converge", "no-csi-plugin", 1h,
     "An earlier claim of a volume cannot end while no node runs a healthy plugin."},
    {"converge", "failing-rollout", 30min,
     "The deployment of tasks that fail for ever goes on until its progress deadline."},
    {"idle", "busy-tasks", 1min, "Tasks have started or ended, as the scenario asks."},
    {"idle", "new-leader", 1min, "The leader has changed, and the new one looks at everything."},
    {"idle", "delayed-evaluation", 1min, "An evaluation that was delayed has become due."},
    {"alone", "rebuilt-servers", 15min,
     "New servers do not know what runs, until its node has reported to them and has stopped it."},
    {"collection", "forced-collection", 5min,
     "An operator's `system gc` asks for no age, and goes on in further entries."},
    {"disruption-budget", "report-overwritten", 0s,
     "Within one step of a server, a later report has replaced one that may have shown an instance "
     "as down."},
    {"preference", "starved-evaluation", 1h,
     "An evaluation that has waited for 30 s goes ahead of jobs with higher priority."},
    {"due", "retry-timer", 6min,
     "A timer retries a job whose plans were rejected or whose evaluation has failed."},
    {"deployment", "revert-race", 5min,
     "Below feature level 4, the log cannot tie a revert to the version that has failed."},
    {"due", "deleted-evaluation", 30min,
     "An operator has deleted the evaluation that would do the work."},
    {"due", "clock-step", 5min,
     "A leader's timers count elapsed time, so they lag behind a step of its wall clock."},

    {"remedy", "cut-off", 30min,
     "A fault has hit the leader or a node that must act, or the scheduler is paused or held."},
    {"remedy", "overtaken", 30min,
     "Another request or a change of the nodes has crossed the command, which is run again."},

    // ---- tasks on nodes

    {"task-due", "stalled-agent", 1s, "The agent was paused, or its last step was slow."},
    {"collection", "report-undone", 5min,
     "A restore has undone the report of an end, and the node keeps the files until it repeats "
     "it."},
    {"volumes", "plugin-recovered", 3min,
     "A CSI plugin or its node has come back too late for the last retry of a mount."},
    {"data", "replacement-undone", 5min,
     "A restore has brought back a wait for data that the node had seen end."},

    // ---- access and data

    {"lock", "refused-release", 12s,
     "The scenario makes Raft refuse proposals, so the release of a lock needs more retries."},
    {"readers", "state-replaced", 10s,
     "A server ends all blocking queries when a snapshot replaces its state."},
    {"converge", "late-report-before-0.4.0", 1h,
     "A leader of a release before 0.4.0 has shown an ended allocation as running again."},
};

}  // namespace

std::span<const Excuse> all_excuses() { return excuse_table; }

const Excuse& excuse_named(std::string_view name) {
    const auto* const found = std::ranges::find(excuse_table, name, &Excuse::name);
    ENSURE(found != std::end(excuse_table));
    return *found;
}

}  // namespace drover::sim
