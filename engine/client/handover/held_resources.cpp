#include "engine/client/handover/held_resources.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/client/cleanups.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {
namespace {

std::string name_unit(const schema::Allocation& allocation) {
    return "the name " + allocation.namespace_() + "/" + allocation.name();
}

schema::NameUse name_use_of(const Assignment& assignment, bool allow_overlap) {
    const schema::Allocation& allocation = *assignment.allocation();
    // The canary of a system job replaces the allocation on its node.
    const bool is_extra = !allocation.surge_for().empty() ||
                          (allocation.deployment_status().canary() &&
                           assignment.job()->type() == stored_text(schema::JobType::service));
    return schema::name_use(assignment.group(), is_extra,
                            {allocation.job_create_index(), allocation.job_version()},
                            allow_overlap);
}

// A port counts on all addresses, because most tasks bind all of them.
std::vector<std::string> exclusive_units(const schema::Allocation& allocation) {
    std::vector<std::string> units;
    const auto add_ports = [&](const auto& ports) {
        for (const auto& port : ports) {
            if (!port.ignore_collision()) units.push_back("port " + std::to_string(port.value()));
        }
    };
    const auto add_networks = [&](const auto& networks) {
        for (const schema::NetworkResource& network : networks) {
            add_ports(network.reserved_ports());
            add_ports(network.dynamic_ports());
        }
    };
    const schema::AllocatedResources& resources = allocation.allocated_resources();
    add_ports(resources.shared().ports());
    if (resources.shared().ports().empty()) add_networks(resources.shared().networks());
    for (const schema::AllocatedTaskResources& task : resources.tasks()) {
        add_networks(task.networks());
        for (const std::uint32_t core : task.cpu().reserved_cores())
            units.push_back("core " + std::to_string(core));
        for (const schema::AllocatedDeviceResource& device : task.devices()) {
            for (const std::string& id : device.device_ids())
                units.push_back("device " + device.name() + "/" + id);
        }
    }
    units.push_back(name_unit(allocation));
    return units;
}

StartObstacle end_of(const Uuid& id, const std::string& detail = {}) {
    return {id, "waits for allocation " + id.text().substr(0, 8) + " to end" + detail};
}

}  // namespace

void HeldResources::observe(const AllocationRunner& runner, const Cleanups& cleanups) {
    const Assignment& assignment = runner.assignment();
    const Uuid& id = assignment.id();
    const bool is_ending = runner.is_ending() || cleanups.in_progress(id);
    if (runner.gone() || !runner.setup().may_have_files() ||
        (runner.tasks().all_dead() && !is_ending))
        return release(id);
    if (const auto [held, is_new] = held_.try_emplace(id); is_new) {
        held->second = schema::peak_amounts(assignment.allocation()->allocated_resources());
        total_.add(held->second);
    }
    if (!is_ending || ending_.contains(id)) return;
    if (runner.is_quarantined()) quarantined_.insert(id);
    const Ending& ending =
        ending_[id] = {exclusive_units(*assignment.allocation()), name_use_of(assignment, false)};
    for (const std::string& unit : ending.units) ending_by_unit_.emplace(unit, id);
}

void HeldResources::release(const Uuid& id) {
    const auto held = held_.extract(id);
    if (held.empty()) return;
    total_.add(held.mapped(), -1);
    has_released_ = true;
    quarantined_.erase(id);
    if (const auto ending = ending_.extract(id)) {
        for (const std::string& unit : ending.mapped().units) ending_by_unit_.erase({unit, id});
    }
}

std::optional<StartObstacle> HeldResources::holder_of_unit(const Assignment& assignment,
                                                           const schema::NameUse& own) const {
    const std::string name = name_unit(*assignment.allocation());
    for (const std::string& unit : exclusive_units(*assignment.allocation())) {
        for (auto holder = ending_by_unit_.lower_bound({unit, Uuid{}});
             holder != ending_by_unit_.end() && holder->first == unit; ++holder) {
            if (unit == name && !schema::waits_for_name(own, ending_.at(holder->second).name_use))
                continue;
            SOMETIMES("client.start_awaits_holder");
            return end_of(holder->second, ", which holds " + unit);
        }
    }
    return std::nullopt;
}

std::optional<StartObstacle> HeldResources::replaced_holder(const Assignment& assignment,
                                                            const schema::NameUse& own) const {
    const schema::Allocation& allocation = *assignment.allocation();
    for (const std::string& raw : allocation.preempted_allocations()) {
        const auto id = Uuid::from_raw(raw);
        if (id && is_ending(*id)) return end_of(*id);
    }
    const auto previous =
        ending_.find(Uuid::from_raw(allocation.previous_allocation()).value_or(Uuid{}));
    if (previous == ending_.end()) return std::nullopt;
    // Such a group may take over the data or the volumes of its predecessor.
    if (!own.forbids_overlap && !schema::waits_for_name(own, previous->second.name_use))
        return std::nullopt;
    return end_of(previous->first);
}

std::optional<StartObstacle> HeldResources::obstacle(const Assignment& assignment,
                                                     const schema::Node& node,
                                                     bool allow_overlap) const {
    if (ending_.empty()) return std::nullopt;
    if (!quarantined_.empty()) return end_of(*quarantined_.begin());
    const schema::NameUse own = name_use_of(assignment, allow_overlap);
    if (auto holder = holder_of_unit(assignment, own)) return holder;
    if (auto holder = replaced_holder(assignment, own)) return holder;
    const schema::Allocation& allocation = *assignment.allocation();
    schema::ResourceAmounts free = schema::allocatable_amounts(node);
    free.add(total_, -1);
    free.add(schema::peak_amounts(allocation.allocated_resources()), -1);
    if (free.memory_mb >= 0 && free.cpu_mhz >= 0 && free.disk_mb >= 0) return std::nullopt;
    SOMETIMES("client.start_awaits_capacity");
    const char* const lacking = free.memory_mb < 0 ? "memory" : free.cpu_mhz < 0 ? "CPU" : "disk";
    return StartObstacle{
        ending_.begin()->first,
        std::string{"waits for stopping allocations on its node to release "} + lacking};
}

std::vector<Uuid> HeldResources::ending() const {
    std::vector<Uuid> ids;
    for (const auto& [id, ending] : ending_) ids.push_back(id);
    return ids;
}

}  // namespace drover::client
