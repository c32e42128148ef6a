// See instances.hpp.
#include "sim/what_if/instances.hpp"

#include "engine/schema/allocation.pb.h"
#include "sim/cluster/world.hpp"

namespace drover::sim {

void Instances::reset(const World& world, const state::StateView& view) {
    *this = {};
    for (const NodeProcess& node : world.nodes) {
        for (const auto& task : node.tasks.running()) {
            const auto row = view.allocation(task.key.allocation);
            if (!row) continue;
            Running& one = running_[row->id];
            one.job = state::job_of(*row);
            if (++one.tasks == 1) ++histories_[one.job].before;
        }
    }
}

void Instances::forget_tasks_on(World& world, const NodeProcess& node) {
    for (const auto& task : node.tasks.running()) task_ended(world, node, task.key, {});
}

Instances::History Instances::of(const state::JobKey& job) const {
    const auto found = histories_.find(job);
    return found == histories_.end() ? History{} : found->second;
}

void Instances::task_started(World& world, const NodeProcess& /*node*/,
                             const schema::Allocation& allocation, const client::TaskKey& key) {
    Running& one = running_[key.allocation];
    one.job = {allocation.namespace_(), allocation.job_id()};
    if (++one.tasks == 1) change(world, one.job, 1);
}

void Instances::task_ended(World& world, const NodeProcess& /*node*/, const client::TaskKey& key,
                           const client::ExitStatus& /*status*/) {
    const auto found = running_.find(key.allocation);
    if (found == running_.end() || --found->second.tasks > 0) return;
    change(world, found->second.job, -1);
    running_.erase(found);
}

void Instances::change(const World& world, const state::JobKey& job, int by) {
    History& history = histories_[job];
    history.changes.insert_or_assign(world.now(), history.latest() + by);
}

}  // namespace drover::sim
