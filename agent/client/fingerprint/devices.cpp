#include "agent/client/fingerprint/devices.hpp"

#include "drivers/shared/plugin/devices.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"

namespace drover::agent {
namespace {

void fill_attribute(const drivers::DeviceValue& from, schema::DeviceAttribute& to) {
    if (const auto* number = std::get_if<std::int64_t>(&from.value)) {
        to.set_int_(*number);
    } else {
        to.set_string(std::get<std::string>(from.value));
    }
    to.set_unit(from.unit);
}

}  // namespace

void fill_devices(schema::Node& node) {
    for (const auto& [kind, finder] : drivers::device_finders()) {
        for (const drivers::DeviceGroup& group : finder->find()) {
            auto& listed = *node.mutable_node_resources()->add_devices();
            listed.set_vendor(group.vendor);
            listed.set_type(group.type);
            listed.set_name(group.name);
            for (const drivers::Device& device : group.devices) {
                auto& one = *listed.add_instances();
                one.set_id(device.id);
                one.set_healthy(device.health_problem.empty());
                one.set_health_description(device.health_problem);
                if (!device.pci_bus_id.empty())
                    one.mutable_locality()->set_pci_bus_id(device.pci_bus_id);
            }
            for (const auto& [name, value] : group.attributes) {
                auto& pair = *listed.add_attributes();
                pair.set_key(name);
                fill_attribute(value, *pair.mutable_value());
            }
        }
    }
}

void add_devices(const schema::Allocation& allocation, drivers::TaskSpec& spec) {
    for (const auto& task : allocation.allocated_resources().tasks()) {
        if (task.task() != spec.task) continue;
        for (const auto& given : task.devices()) {
            const auto finder = drivers::device_finders().find(given.vendor() + "/" + given.type());
            if (finder == drivers::device_finders().end()) continue;
            spec.limits.has_gpu = spec.limits.has_gpu || given.type() == "gpu";
            for (auto& variable : finder->second->environment_for(
                     {given.device_ids().begin(), given.device_ids().end()})) {
                spec.environment.push_back(std::move(variable));
            }
        }
    }
}

}  // namespace drover::agent
