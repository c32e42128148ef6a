#include "sim/checks/tasks/adopted_tasks.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A node adopts only those allocations of an imported state that have a running task.
bool had_finished_in_import(const World& world, const client::TaskKey& key) {
    const auto& imported = world.scenario.cluster.state;
    const auto row = imported ? imported->view.allocation(key.allocation) : nullptr;
    if (!row) return false;
    const std::vector<schema::TaskState> tasks = row->body.task_states();
    const auto task = std::ranges::find(tasks, key.task, &schema::TaskState::task);
    return task != tasks.end() && task->state() == "dead" && !task->failed() &&
           std::ranges::count(tasks, "running", &schema::TaskState::state) != 0;
}

}  // namespace

void AdoptedTasks::agent_step_begins(World& /*world*/, const NodeProcess& /*node*/,
                                     std::span<const client::Input> inputs) {
    for (const client::Input& input : inputs) {
        const auto* const request = std::get_if<client::RestartAsked>(&input);
        if (request != nullptr && request->all_tasks) restarted_.insert(request->allocation);
    }
}

void AdoptedTasks::task_started(World& world, const NodeProcess& node,
                                const schema::Allocation& allocation, const client::TaskKey& key) {
    if (restarted_.contains(key.allocation)) return;
    world.judge("finished-work");
    if (!world.part<ClusterImport>().had_finished(key) && !had_finished_in_import(world, key))
        return;
    world.fail("finished-work", "task " + key.task + " of " + allocation.name() +
                                    " runs again on " + node.name() +
                                    ", although it had finished before its adoption");
}

}  // namespace drover::sim
