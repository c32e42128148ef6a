// Simulates a node's response to a full disk, a pause, a crash point and a job that crashes the
// agent.
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration measure_interval = std::chrono::seconds{10};
constexpr Duration restart_delay = std::chrono::seconds{1};
constexpr std::uint64_t disk_bytes = std::uint64_t{100} << 30;

}  // namespace

// Measuring stops soon after the disk has space again, because further measurements would change
// nothing.
void NodeProcess::measure_disk(World& world) {
    world.after(measure_interval, [number = number_](World& later) {
        NodeProcess& node = later.nodes[number];
        const bool is_full = later.now() < node.disk_full_until_;
        node.tell(later, client::DiskSpaceMeasured{
                             {{"/var/lib/drover", is_full ? 0 : disk_bytes, disk_bytes, 0, 0}}});
        if (later.now() < node.disk_full_until_ + measure_interval) node.measure_disk(later);
    });
}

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
    in_progress_.is_paused = true;
    resumes_at_ = std::max(resumes_at_, world.now() + time);
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.paused");
    world.trace.event(world.now(), "node.paused", number_ + 1,
                      static_cast<std::uint64_t>(time.count()));
    world.at(resumes_at_, [number = number_, agent = agent_incarnation_](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ != agent || later.now() < node.resumes_at_) return;
        node.in_progress_.is_paused = false;
        for (const auto& work : std::exchange(node.in_progress_.deferred, {})) {
            if (node.agent_incarnation_ == agent) work(later, node);
        }
    });
}

void NodeProcess::when_awake(World& world, std::function<void(World&, NodeProcess&)> work) {
    if (!in_progress_.is_paused) return work(world, *this);
    in_progress_.deferred.push_back(std::move(work));
}

bool NodeProcess::exit_tasks(World& world, int code) {
    const std::vector<RunningTask> tasks = running_tasks();
    for (const RunningTask& task : tasks)
        task_ends(world, task.key, task.started_number, {code, 0, false, {}});
    return !tasks.empty();
}

void NodeProcess::pass_crash_point(World& world) {
    const auto planned =
        world.pass_crash_point(world.endpoint_of_node(number_), in_progress_.unsynced.size());
    if (!planned) return;
    for (auto left = planned->kept_writes; left > 0 && !in_progress_.unsynced.empty(); --left)
        sync_oldest_write();
    world.part<FaultInjector>().kill_agent(world, number_, planned->downtime);
}

}  // namespace drover::sim
