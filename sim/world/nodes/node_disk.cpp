#include "sim/world/nodes/node_disk.hpp"

#include <algorithm>

#include "engine/client/records/records.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration measure_interval = std::chrono::seconds{10};
constexpr std::uint64_t disk_bytes = std::uint64_t{100} << 30;
constexpr Duration disk_use_interval = std::chrono::seconds{1};
constexpr std::uint32_t pressed_disk_percent = 95;

}  // namespace

void NodeDisk::write(World& world, client::WriteState& effect) {
    NodeProcess& node = world.nodes[node_];
    if (world.now() < full_until_) {
        return node.tell_later(world, Duration{},
                               client::StateWriteFailed{effect.write, "no space left on device"});
    }
    Duration delay = world.scenario.world.disk.fsync.draw(node.prng());
    delay += world.hardware[world.endpoint_of_node(node_)].disk.draw(world.now(), node.prng());
    if (killed_in_write_) die_within(world, delay);
    unsynced_.push_back(std::move(effect));
    node.after(world, delay, [](World& later, NodeProcess& same) {
        const client::StateWritten done{same.disk.unsynced_.front().write};
        same.disk.sync_oldest_write();
        same.disk.pass_crash_point(later);
        same.tell(later, done);
    });
}

void NodeDisk::sync_oldest_write() {
    for (auto& [key, value] : unsynced_.front().changes) {
        if (value) {
            records_[key] = std::move(value);
        } else {
            records_.erase(key);
        }
    }
    unsynced_.pop_front();
    ++synced_writes_;
}

void NodeDisk::die_within(World& world, Duration span) {
    NodeProcess& node = world.nodes[node_];
    const Duration restart_after = *std::exchange(killed_in_write_, std::nullopt);
    const Duration when = node.prng().between(Duration{}, span);
    world.after(when,
                [number = node_, agent = node.agent_incarnation(), restart_after](World& later) {
                    if (later.nodes[number].agent_incarnation() != agent) return;
                    later.part<FaultInjector>().kill_agent(later, number, restart_after);
                });
}

void NodeDisk::pass_crash_point(World& world) {
    const auto planned = world.pass_crash_point(world.endpoint_of_node(node_), unsynced_.size());
    if (!planned) return;
    for (auto left = planned->kept_writes; left > 0 && !unsynced_.empty(); --left)
        sync_oldest_write();
    world.part<FaultInjector>().kill_agent(world, node_, planned->downtime);
}

bool NodeDisk::rot(World& world, Duration downtime) {
    NodeProcess& node = world.nodes[node_];
    const std::vector<RunningTask> running = node.tasks.running();
    if (running.empty() || !node.is_current()) return false;
    const client::TaskKey& task = running[node.prng().below(running.size())].key;
    const auto record = records_.find(node.prng().chance(1, 2)
                                          ? client::records::allocation_key(task.allocation)
                                          : client::records::task_key(task.allocation, task.task));
    if (record == records_.end()) return false;
    world.part<FaultInjector>().kill_agent(world, node_, downtime);
    record->second = std::make_shared<const std::string>(*record->second + '\xff');
    damaged_.insert(task.allocation);
    world.trace.event(world.now(), "node.record_damaged", node_ + 1, fingerprint(record->first));
    return true;
}

void NodeDisk::fill(World& world, Duration lasting) {
    full_until_ = std::max(full_until_, world.now() + lasting);
    world.trace.event(world.now(), "node.disk_full", node_ + 1,
                      world.nodes[node_].tasks.running_count());
    report_space(world);
}

// Measuring stops soon after the disk has space again, because further measurements would change
// nothing.
void NodeDisk::report_space(World& world) {
    world.after(measure_interval, [number = node_](World& later) {
        NodeProcess& node = later.nodes[number];
        const bool is_full = later.now() < node.disk.full_until_;
        node.tell(later, client::DiskSpaceMeasured{
                             {{"/var/lib/drover", is_full ? 0 : disk_bytes, disk_bytes, 0, 0}}});
        if (later.now() < node.disk.full_until_ + measure_interval) node.disk.report_space(later);
    });
}

void NodeDisk::press(World& world, Duration lasting) {
    const bool is_reporting = world.now() < pressed_until_;
    pressed_until_ = std::max(pressed_until_, world.now() + lasting);
    if (!is_reporting) report_use(world);
}

void NodeDisk::report_use(World& world) {
    if (world.now() >= pressed_until_) return;
    world.nodes[node_].tell(world, client::DisksMeasured{pressed_disk_percent, 0});
    world.after(disk_use_interval,
                [number = node_](World& later) { later.nodes[number].disk.report_use(later); });
}

}  // namespace drover::sim
