#include "sim/checks/placement/ports.hpp"

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void check_ports(World& world, const state::StateView& view, const Uuid& node) {
    std::map<std::pair<std::string, std::int32_t>, std::string> holders;
    for (const auto& row : view.allocations_on(node)) {
        if (row->terminal()) continue;
        const auto& networks = group_named(*row->job, row->body.task_group())->networks();
        if (networks.empty()) continue;
        const std::string name{row->body.name()};
        const schema::AllocatedResources resources = row->body.allocated_resources();
        std::map<std::string, std::int32_t> given;
        for (const schema::PortMapping& port : resources.shared().ports()) {
            world.judge("ports");
            given[port.label()] = port.value();
            if (port.ignore_collision()) continue;
            const auto [holder, is_first] =
                holders.try_emplace({port.host_ip(), port.value()}, name);
            if (!is_first)
                world.fail("ports", name + " and " + holder->second + " both have port " +
                                        std::to_string(port.value()) + " of " +
                                        std::string{row->body.node_name()});
        }
        for (const auto* const ports :
             {&networks[0].reserved_ports(), &networks[0].dynamic_ports()}) {
            for (const schema::Port& port : *ports) {
                const std::int32_t value = given[port.label()];
                if (value == 0 || (port.value() != 0 && value != port.value()))
                    world.fail("ports", name + " lacks its port " + port.label());
            }
        }
    }
}

}  // namespace drover::sim
