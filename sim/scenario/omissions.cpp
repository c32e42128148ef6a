#include "sim/scenario/omissions.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view checks_of_plans =
    "constraints count deployment explanation grant preemption preference reschedule stop-cause "
    "surge";
constexpr std::string_view checks_of_entries =
    "capacity collection constraints count deployment drained heartbeat held launch quota readers "
    "rebalance records stop-cause summary surge volumes";
constexpr std::string_view checks_of_rollouts = "disruption-budget replacement-version";
constexpr std::string_view checks_of_waits = "blocked due heartbeat missing-work rebalance serving";
constexpr std::string_view checks_of_tasks =
    "data health stop-cause task-due task-restart task-start task-stop";
constexpr std::string_view checks_of_agents =
    "collection data health idle pacing registration stop-cause task-due task-restart task-start "
    "task-stop";

constexpr std::string_view too_large =
    "The cluster is too large to judge all, so what the scenario touches goes first.";
constexpr std::string_view other_release = "The model describes only this build's release.";
constexpr std::string_view switched_off = "The scenario's section `check` switches it off.";

constexpr Omission omission_table[]{
    // ---- size

    {"plans", checks_of_plans, "plans", too_large},
    {"plan-changes", checks_of_plans, "placements, updates and stops",
     "Of a very large plan, the model judges a sample."},
    {"rival-nodes", "blocked due preemption preference rebalance", "nodes",
     "Above 1,000 nodes or 20,000 allocations, the model looks for room on a sample of the nodes."},
    {"entries", checks_of_entries, "log entries", too_large},
    {"watches", "readers", "log entries", "The cluster is too large to judge all."},
    {"quota-entries", "quota", "log entries", too_large},
    {"rebalance-plans", "rebalance", "rebalance plans", too_large},
    {"rebalance-moves", "rebalance", "movable allocations",
     "In a large cluster, the model looks for missed moves of a sample."},
    {"rollout-changes", checks_of_rollouts, "changes of the state or of a job", too_large},
    {"due-jobs", "blocked due heartbeat rebalance", "polls of the cluster or of a job", too_large},
    {"waiting-jobs", "missing-work serving", "polls of a job", too_large},
    {"unblocked-plans", "pacing", "plans of blocked evaluations", too_large},
    {"committed-plans", "records", "committed plans", too_large},
    {"name-waits", "needless-wait", "listed allocations", too_large},
    {"agents", checks_of_agents, "nodes", too_large},
    {"tasks", checks_of_tasks, "new allocations",
     "The model follows 32 allocations of a node at a time, and on most nodes of a large cluster "
     "only those that the scenario touches."},
    {"dense-nodes", "collection data", "lists of a node's allocations",
     "Files are judged on nodes with up to 100 allocations."},
    {"long-histories", "linearizable", "registers", "The search for an order has given up."},

    // ---- what the model does not know

    {"unknown-fit", "blocked due", "pieces of work that are due",
     "The model cannot tell whether the work fits on a node."},
    {"lost-states", checks_of_entries, "log entries",
     "No server has shown the state before the entry."},
    {"changed-tasks", checks_of_tasks, "allocations",
     "The model stops following an allocation whose services change in place, or that gets a "
     "rolling restart without a rolling template."},
    {"imported-volumes", "volumes", "changes of a volume and calls of a plugin",
     "An import lacks a volume's path, and some fields that a call must have."},
    {"imported-tasks", checks_of_tasks, "allocations",
     "The model has not seen how the tasks of an imported allocation began."},
    {"imported-waits", "blocked converge due missing-work", "imported jobs and their waits",
     "A real job may wait for anything, so what it lacked in the snapshot is judged only once the "
     "run has evaluated it."},
    {"imported-summaries", "summary", "summaries", "They were wrong in the snapshot already."},

    // ---- other releases

    {"plans-of-releases", checks_of_plans, "plans", other_release},
    {"entries-of-releases", checks_of_entries, "log entries", other_release},
    {"rollouts-of-releases", "disruption-budget needless-wait replacement-version",
     "changes of the state", other_release},
    {"leaders-of-releases", checks_of_waits, "polls of the leader", other_release},
    {"agents-of-releases", checks_of_agents, "starts of an agent", other_release},
    {"starts-of-releases", "alone capacity cores devices ports", "starts of a task",
     "Releases before 0.5.0 did not wait for an earlier allocation to end."},
    {"answers-of-releases", "access conditional-write event-stream readers", "responses",
     "The model needs this build's release, its feature level, and the last 256 states."},
    {"old-summaries", "summary", "runs",
     "Earlier releases and feature levels count allocations in other ways."},
    {"old-trackers", "tracker", "runs", "Earlier releases lose some reschedule attempts."},

    // ---- the scenario

    {"raft-off",
     "commit-monotonic durable election-safety invariant leader-completeness log-matching protocol "
     "state-machine-safety term-monotonic",
     "runs", switched_off},
    {"digest-off", "digest", "runs", switched_off},
    {"durable-off", "durable", "runs", switched_off},
    {"names-off", "finished-work no-double-place", "runs", switched_off},
    {"capacity-off", "capacity cores devices ports", "runs", switched_off},
    {"constraints-off", "constraints", "runs", switched_off},
    {"orphans-off", "converge", "runs",
     "The scenario's `check.schedule` lacks `no-orphans`, so stray tasks may remain."},
    {"unlimited-faults", "converge durable eventually idle", "runs",
     "After `faults: unlimited`, a cluster need not recover."},
    {"tenants-in-regions", "access conditional-write event-stream readers", "runs",
     "A region's gateway rewrites the tenants' requests before the servers see them."},
};

}  // namespace

std::span<const Omission> all_omissions() { return omission_table; }

const Omission& omission_named(std::string_view name) {
    const auto* const found = std::ranges::find(omission_table, name, &Omission::name);
    ENSURE(found != std::end(omission_table));
    return *found;
}

}  // namespace drover::sim
