#include "sim/checks/tasks/task_checker.hpp"

#include "sim/checks/tasks/agent_monitor.hpp"
#include "sim/world/nodes/node_process.hpp"

namespace drover::sim {

TaskChecker::TaskChecker() = default;
TaskChecker::TaskChecker(const TaskChecker& other) = default;
TaskChecker::~TaskChecker() = default;

// The manual describes today's release, so a downgrade ends what the monitor knows.
AgentMonitor* TaskChecker::monitor_of(const NodeProcess& node) {
    constexpr std::size_t judged_nodes_max = 64;
    if (node.number() >= judged_nodes_max) return nullptr;
    if (node.number() >= monitors_.size()) monitors_.resize(node.number() + 1);
    AgentMonitor& monitor = monitors_[node.number()];
    if (node.release().empty()) return &monitor;
    monitor = {};
    return nullptr;
}

void TaskChecker::agent_step_begins(World& world, const NodeProcess& node,
                                    std::span<const client::Input> inputs) {
    if (AgentMonitor* const monitor = monitor_of(node)) monitor->step_begins(world, node, inputs);
}

void TaskChecker::agent_stepped(World& world, const NodeProcess& node,
                                std::span<const client::Effect> effects) {
    if (AgentMonitor* const monitor = monitor_of(node)) monitor->stepped(world, node, effects);
}

}  // namespace drover::sim
