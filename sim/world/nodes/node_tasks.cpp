#include "sim/world/nodes/node_tasks.hpp"

#include <utility>

#include "sim/world/world.hpp"

namespace drover::sim {

std::string handle_text(const client::TaskKey& key) {
    return key.allocation.text() + "/" + key.task + "/" + std::to_string(key.attempt);
}

std::uint64_t NodeTasks::add(World& world, const client::TaskKey& key, Task task) {
    world.census.add_tasks(task.job, 1);
    task.number = next_task_;
    tasks_.insert_or_assign(key, std::move(task));
    ++running_;
    return next_task_++;
}

std::uint64_t NodeTasks::start(World& world, const client::TaskKey& key, const Task& task,
                               const schema::Allocation& allocation) {
    const std::uint64_t number = add(world, key, task);
    first_starts_.try_emplace(key.allocation, world.now(world.endpoint_of_node(node_)));
    world.note_probe_change(task.ready_at);
    if (task.hangs_at) world.note_probe_change(*task.hangs_at);
    world.marks.add("task.started");
    world.trace.event(world.now(), "task.started", node_ + 1, fingerprint(handle_text(key)),
                      key.attempt);
    world.notify(&Observer::task_started, world.nodes[node_], allocation, key);
    return number;
}

void NodeTasks::erase(World& world, const client::TaskKey& key) {
    const auto task = tasks_.extract(key);
    if (task.empty() || !task.mapped().running) return;
    --running_;
    world.census.add_tasks(task.mapped().job, -1);
}

void NodeTasks::reboot(World& world) {
    for (const auto& [key, task] : tasks_) {
        if (task.running) world.census.add_tasks(task.job, -1);
    }
    tasks_.clear();
    running_ = 0;
}

void NodeTasks::end(World& world, const client::TaskKey& key, std::uint64_t number,
                    client::ExitStatus status) {
    NodeProcess& node = world.nodes[node_];
    const auto task = tasks_.find(key);
    if (task == tasks_.end() || !task->second.running || task->second.number != number) return;
    task->second.running = false;
    task->second.status = status;
    --running_;
    world.census.add_tasks(task->second.job, -1);
    world.marks.add(status.signal != 0      ? MarkName{"task.stopped"}
                    : status.exit_code == 0 ? MarkName{"task.completed"}
                                            : MarkName{"task.failed"});
    if (status.signal == 0 && status.exit_code == 0) exited_with_zero_.insert(key.allocation);
    world.trace.event(world.now(), "task.ended", node_ + 1, fingerprint(handle_text(key)),
                      static_cast<std::uint64_t>(status.exit_code));
    world.notify(&Observer::task_ended, node, key, status);
    node.tell(world, client::TaskExited{key, status});
}

bool NodeTasks::exit_all(World& world, int code) {
    const std::vector<RunningTask> tasks = running();
    for (const RunningTask& task : tasks)
        end(world, task.key, task.started_number, {code, 0, false, {}});
    return !tasks.empty();
}

std::vector<RunningTask> NodeTasks::running() const {
    std::vector<RunningTask> list;
    for (const auto& [key, task] : tasks_) {
        if (task.running) list.push_back({key, task.job, task.number});
    }
    return list;
}

const NodeTasks::Task* NodeTasks::running_of(const Uuid& allocation) const {
    for (auto at = tasks_.lower_bound({allocation, "", 0});
         at != tasks_.end() && at->first.allocation == allocation; ++at) {
        if (at->second.running) return &at->second;
    }
    return nullptr;
}

std::optional<client::TaskKey> NodeTasks::other_attempt_at(const client::TaskKey& key) const {
    const auto first = tasks_.lower_bound({key.allocation, key.task, 0});
    for (auto next = first; next != tasks_.end(); ++next) {
        const client::TaskKey& other = next->first;
        if (other.allocation != key.allocation || other.task != key.task) break;
        if (next->second.running && other != key) return other;
    }
    return std::nullopt;
}

bool NodeTasks::has_run_for(const World& world, const Uuid& allocation, Duration time) const {
    const auto start = first_starts_.find(allocation);
    const Instant now = world.now(world.endpoint_of_node(node_));
    return had_wall_run_limits_ || (start != first_starts_.end() && now - start->second >= time);
}

const NodeTasks::Task* NodeTasks::find(const client::TaskKey& key) const {
    const auto task = tasks_.find(key);
    return task == tasks_.end() ? nullptr : &task->second;
}

bool NodeTasks::is_running(const client::TaskKey& key) const {
    const Task* const task = find(key);
    return task != nullptr && task->running;
}

}  // namespace drover::sim
