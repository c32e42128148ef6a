#include "engine/schema/objects/port_index.hpp"

#include "engine/schema/allocation.pb.h"

namespace drover::schema {

void add_ports(const NetworkResource& network, DeclaredPorts& ports) {
    for (const Port& port : network.reserved_ports()) ports.add(port);
    for (const Port& port : network.dynamic_ports()) ports.add(port);
}

DeclaredPorts ports_of(const TaskGroup& group) {
    DeclaredPorts ports;
    for (const NetworkResource& network : group.networks()) add_ports(network, ports);
    return ports;
}

AllocatedPorts ports_of(const Allocation& allocation) {
    AllocatedPorts ports;
    for (const PortMapping& port : allocation.allocated_resources().shared().ports())
        ports.add(port);
    return ports;
}

}  // namespace drover::schema
