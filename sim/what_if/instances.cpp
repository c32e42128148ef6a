// See instances.hpp.
#include "sim/what_if/instances.hpp"

#include "engine/schema/allocation.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/cluster/world.hpp"
#include "sim/what_if/task_behaviour.hpp"

namespace drover::sim {

Duration Instances::History::outage_of(const std::string& group, Instant end) const {
    const auto found = serving.find(group);
    if (found == serving.end()) return {};
    Duration outage{};
    std::optional<Instant> since;
    for (int count = 0; const auto& [time, change] : found->second) {
        if (change == 0) continue;
        if (since) outage += time - *since;
        count += change;
        since = count == 0 ? std::optional{time} : std::nullopt;
    }
    return outage + (end - since.value_or(end));
}

bool Instances::History::has_ceased(const std::string& group) const {
    const auto found = serving.find(group);
    if (found == serving.end()) return false;
    int count = 0;
    for (const auto& [time, change] : found->second) count += change;
    return count == 0;
}

void Instances::reset(const World& world, const state::StateView& view) {
    *this = {};
    for (const NodeProcess& node : world.nodes) {
        for (const auto& task : node.tasks.running()) {
            const auto row = view.allocation(task.key.allocation);
            if (add(row, task.key.task, {})) ++histories_[state::job_of(*row)].before;
        }
    }
}

void Instances::forget_tasks_on(World& world, const NodeProcess& node) {
    for (const auto& task : node.tasks.running()) task_ended(world, node, task.key, {});
}

const Instances::History& Instances::of(const state::JobKey& job) const {
    static const History none;
    const auto found = histories_.find(job);
    return found == histories_.end() ? none : found->second;
}

bool Instances::add(const state::AllocationPtr& row, const std::string& task, Instant ready_at) {
    if (!row) return false;
    const schema::TaskGroup& group = *state::indexed_group(row->job, row->body.task_group());
    if (always_crashes(group)) return false;
    Running& one = running_.try_emplace(row->id, Running{row}).first->second;
    const auto is_main = [&](const schema::Task& spec) {
        return spec.name() == task && !spec.has_lifecycle();
    };
    if (one.serving_task.empty() && std::ranges::any_of(group.tasks(), is_main)) {
        one.serving_task = task;
        one.serves_from = ready_at;
        ++histories_[state::job_of(*row)].serving[group.name()][ready_at];
    }
    return ++one.tasks == 1;
}

void Instances::task_started(World& world, const NodeProcess& node,
                             const schema::Allocation& /*allocation*/, const client::TaskKey& key) {
    const ServerProcess* const server = world.most_advanced();
    const auto row = (server != nullptr ? server->view() : world.scenario.cluster.state->view)
                         .allocation(key.allocation);
    if (add(row, key.task, node.tasks.find(key)->ready_at)) change(world, state::job_of(*row), 1);
}

void Instances::task_ended(World& world, const NodeProcess& /*node*/, const client::TaskKey& key,
                           const client::ExitStatus& /*status*/) {
    const auto found = running_.find(key.allocation);
    if (found == running_.end()) return;
    Running& one = found->second;
    const state::JobKey job = state::job_of(*one.row);
    if (one.serving_task == key.task) {
        one.serving_task.clear();
        --histories_[job].serving[std::string{one.row->body.task_group()}]
                                 [std::max(world.now(), one.serves_from)];
    }
    if (--one.tasks > 0) return;
    change(world, job, -1);
    running_.erase(found);
}

void Instances::change(const World& world, const state::JobKey& job, int by) {
    History& history = histories_[job];
    history.has_new |= by > 0;
    history.changes.insert_or_assign(world.now(), history.latest() + by);
}

}  // namespace drover::sim
