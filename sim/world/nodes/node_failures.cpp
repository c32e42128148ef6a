// Simulates a pause of a node's agent, and a job that crashes the agent.
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/world/nodes/node_process.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration restart_delay = std::chrono::seconds{1};

}  // namespace

// The crash is caused by the job's content, as a bad template would cause it. A task that was
// stripped down to its driver (it then has no resources) does not crash the agent.
bool NodeProcess::crashes_on(World& world, const client::StartTask& effect) {
    if (!poisoned_jobs_.contains(effect.allocation->job_id()) || !effect.task->has_resources())
        return false;
    crashes_.push_back(effect.key.allocation);
    world.marks.add("node.agent.crashed");
    world.part<FaultInjector>().kill_agent(world, number_, restart_delay);
    return true;
}

void NodeProcess::pause(World& world, Duration time) {
    if (!agent_runs()) return;
    is_paused_ = true;
    resumes_at_ = std::max(resumes_at_, world.now() + time);
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.paused");
    world.trace.event(world.now(), "node.paused", number_ + 1,
                      static_cast<std::uint64_t>(time.count()));
    world.at(resumes_at_, [number = number_, agent = agent_incarnation_](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ != agent || later.now() < node.resumes_at_) return;
        node.is_paused_ = false;
        for (const auto& work : std::exchange(node.deferred_, {})) {
            if (node.agent_incarnation_ == agent) work(later, node);
        }
    });
}

void NodeProcess::when_awake(World& world, std::function<void(World&, NodeProcess&)> work) {
    if (!is_paused_) return work(world, *this);
    deferred_.push_back(std::move(work));
}

}  // namespace drover::sim
