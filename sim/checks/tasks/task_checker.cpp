#include "sim/checks/tasks/task_checker.hpp"

#include <numeric>

#include "sim/checks/sampling/sampler.hpp"
#include "sim/checks/tasks/agent_monitor.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

struct TaskChecker::Slot {
    std::optional<AgentMonitor> monitor{};
};

TaskChecker::TaskChecker() = default;
TaskChecker::TaskChecker(const TaskChecker& other) = default;
TaskChecker::~TaskChecker() = default;

// A node must be followed from its start, when its later allocations are still unknown. So every
// node is followed if the scenario touches anything.
void TaskChecker::choose_nodes(World& world) {
    constexpr std::size_t sampled_nodes_max = 64;
    if (!world.scenario.checks.model) return;
    std::vector<std::size_t> sample(world.nodes.size() - monitors_.size());
    std::iota(sample.begin(), sample.end(), monitors_.size());
    const std::size_t added = sample.size();
    Prng prng = world.stream("followed nodes", monitors_.size());
    const bool follows_all = world.part<Sampler>().touches_anything();
    monitors_.resize(world.nodes.size(), follows_all ? Slot{AgentMonitor{false}} : Slot{});
    keep_sample(sample, sampled_nodes_max, prng);
    for (const std::size_t node : sample) monitors_[node].monitor.emplace(true);
    const std::size_t followed = follows_all ? added : sample.size();
    world.omit("agents", {followed, added - followed});
}

// The manual describes today's release, so a downgrade ends what the monitor knows.
AgentMonitor* TaskChecker::monitor_of(World& world, const NodeProcess& node) {
    if (node.number() >= monitors_.size()) choose_nodes(world);
    if (node.number() >= monitors_.size() || !monitors_[node.number()].monitor) return nullptr;
    AgentMonitor& monitor = *monitors_[node.number()].monitor;
    if (node.release().empty()) return &monitor;
    monitor = AgentMonitor{monitor.follows_every_job()};
    return nullptr;
}

void TaskChecker::machine_changed(World& world, std::uint32_t machine) {
    if (machine < world.servers.size()) return;
    const NodeProcess& node = world.nodes[machine - world.servers.size()];
    if (node.agent_runs() && node.agent_started_at() == world.now())
        world.omits("agents-of-releases", !node.release().empty());
}

void TaskChecker::agent_step_begins(World& world, const NodeProcess& node,
                                    std::span<const client::Input> inputs) {
    if (AgentMonitor* const monitor = monitor_of(world, node))
        monitor->step_begins(world, node, inputs);
}

void TaskChecker::agent_stepped(World& world, const NodeProcess& node,
                                std::span<const client::Effect> effects) {
    if (AgentMonitor* const monitor = monitor_of(world, node))
        monitor->stepped(world, node, effects);
}

}  // namespace drover::sim
