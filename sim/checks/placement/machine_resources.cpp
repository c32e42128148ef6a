#include "sim/checks/placement/machine_resources.hpp"

#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/world/releases/releases.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

// The process must not be among processes_ at this moment.
void MachineResources::Machine::count(const client::TaskKey& key, const Process& process,
                                      std::int64_t sign) {
    used_.cpu_mhz += sign * process.cpu_mhz;
    used_.memory_mb += sign * process.memory_mb;
    const auto sibling = processes_.lower_bound({key.allocation, {}, 0});
    if (sibling == processes_.end() || sibling->first.allocation != key.allocation)
        used_.disk_mb += sign * process.disk_mb;
}

void MachineResources::Machine::add(const client::TaskKey& key, Process process) {
    remove(key);
    count(key, process, +1);
    for (const std::string& unit : process.units) holders_[unit].insert(key);
    processes_.emplace(key, std::move(process));
}

void MachineResources::Machine::remove(const client::TaskKey& key) {
    const auto removed = processes_.extract(key);
    if (removed.empty()) return;
    count(key, removed.mapped(), -1);
    for (const std::string& unit : removed.mapped().units) {
        holders_[unit].erase(key);
        if (holders_[unit].empty()) holders_.erase(unit);
    }
}

void MachineResources::Machine::keep_only_running(const NodeProcess& node) {
    std::set<client::TaskKey> gone;
    for (const auto& [key, process] : processes_) gone.insert(key);
    for (const auto& task : node.tasks.running()) gone.erase(task.key);
    for (const client::TaskKey& key : gone) remove(key);
}

void MachineResources::Machine::check_units(World& world, const client::TaskKey& key,
                                            const std::string& start) const {
    for (const std::string& unit : processes_.at(key).units) {
        for (const client::TaskKey& holder : holders_.at(unit)) {
            if (holder.allocation == key.allocation) continue;
            world.fail(unit.starts_with("port")   ? CheckName{"ports"}
                       : unit.starts_with("core") ? CheckName{"cores"}
                                                  : CheckName{"devices"},
                       start + " with " + unit + ", which a process of allocation " +
                           holder.allocation.text() + " still holds");
        }
    }
}

void MachineResources::Machine::check_capacity(World& world, const NodeProcess& node,
                                               const std::string& start) const {
    const auto check = [&](std::int64_t used, std::int64_t total, const char* what) {
        if (used <= total) return;
        world.fail("capacity", start + ", whose processes then hold " + std::to_string(used) +
                                   " of " + std::to_string(total) + what);
    };
    const schema::NodeResources& total = node.fingerprinted().node_resources();
    check(used_.cpu_mhz, total.cpu().cpu_shares(), " MHz");
    check(used_.memory_mb, total.memory().memory_mb(), " MiB of memory");
    check(used_.disk_mb, total.disk().disk_mb(), " MiB of disk");
}

MachineResources::Process MachineResources::process_of(const schema::Allocation& allocation,
                                                       const std::string& task) {
    const schema::AllocatedResources& resources = allocation.allocated_resources();
    Process process{.disk_mb = resources.shared().disk_mb()};
    for (const schema::PortMapping& port : resources.shared().ports()) {
        if (!port.ignore_collision())
            process.units.push_back("port " + port.host_ip() + ":" + std::to_string(port.value()));
    }
    for (const schema::AllocatedTaskResources& own : resources.tasks()) {
        if (own.task() != task) continue;
        process.cpu_mhz = own.cpu().cpu_shares();
        process.memory_mb = own.memory().memory_mb();
        for (const std::uint32_t core : own.cpu().reserved_cores())
            process.units.push_back("core " + std::to_string(core));
        for (const schema::AllocatedDeviceResource& device : own.devices()) {
            for (const std::string& id : device.device_ids())
                process.units.push_back("device " + device.name() + "/" + id);
        }
    }
    return process;
}

void MachineResources::start_requested(World&, const NodeProcess& node,
                                       const client::StartTask& start) {
    if (is_release_before(node.release(), state::release_0_5_level))
        of_earlier_release_.insert(start.key.allocation);
}

void MachineResources::task_started(World& world, const NodeProcess& node,
                                    const schema::Allocation& allocation,
                                    const client::TaskKey& key) {
    if (!world.scenario.checks.capacity) return;
    Machine& machine = machines_[node.number()];
    // A node of an imported cluster may have changed since its allocations were placed.
    const auto& imported = world.scenario.cluster.state;
    if (imported && imported->view.allocation(key.allocation)) return;
    if (world.omits("starts-of-releases", of_earlier_release_.contains(key.allocation))) return;
    machine.add(key, process_of(allocation, key.task));
    if (machine.process_count() != node.tasks.running_count()) machine.keep_only_running(node);
    const std::string start = allocation.name() + " starts on " + node.name();
    machine.check_units(world, key, start);
    machine.check_capacity(world, node, start);
}

void MachineResources::task_ended(World&, const NodeProcess& node, const client::TaskKey& key,
                                  const client::ExitStatus&) {
    machines_[node.number()].remove(key);
}

}  // namespace drover::sim
