// Simulates a node's response to a full disk, and to a job that crashes the agent.
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/cluster/node_process.hpp"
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

}  // namespace drover::sim
