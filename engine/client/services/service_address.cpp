#include "engine/client/services/service_address.hpp"

#include <algorithm>
#include <optional>

#include "engine/base/quoted.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/client_state.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::client {
namespace {

std::optional<schema::PortMapping> port_labelled(const Networks& networks,
                                                 const std::string& label) {
    const schema::AllocatedResources& resources = networks.allocation.allocated_resources();
    if (const schema::PortMapping* const port = networks.group_ports.find(label)) return *port;
    for (const auto& task : resources.tasks()) {
        if (!networks.task.empty() && task.task() != networks.task) continue;
        for (const auto& network : task.networks()) {
            for (const auto* const ports : {&network.reserved_ports(), &network.dynamic_ports()}) {
                const auto found = std::ranges::find(*ports, label, &schema::Port::label);
                if (found == ports->end()) continue;
                schema::PortMapping port;
                port.set_host_ip(network.ip());
                port.set_value(found->value());
                port.set_to(found->to());
                return port;
            }
        }
    }
    return std::nullopt;
}

Result<int> literal_port(const std::string& label) {
    const int port = schema::port_number(label);
    if (label.empty() || port != 0) return port;
    return fail(Errc::invalid_argument, "port " + quoted(label) +
                                            " is no port of the group's network, and no number "
                                            "from 1 to 65535");
}

std::string host_address(const Networks& networks) {
    const auto& ports = networks.allocation.allocated_resources().shared().ports();
    if (!ports.empty()) return ports.Get(0).host_ip();
    return std::string{schema::attribute_of(networks.node, "unique.network.ip-address")};
}

Result<Endpoint> on_host(const Networks& networks, const std::string& label) {
    if (const auto port = port_labelled(networks, label)) {
        return Endpoint{port->host_ip(), port->value()};
    }
    return literal_port(label).map(
        [&](int port) { return Endpoint{host_address(networks), port}; });
}

Result<Endpoint> inside(const Networks& networks, const std::string& address,
                        const std::string& label) {
    if (const auto port = port_labelled(networks, label)) {
        return Endpoint{address, port->to() > 0 ? port->to() : port->value()};
    }
    return literal_port(label).map([&](int port) { return Endpoint{address, port}; });
}

Result<Endpoint> at_driver(const Networks& networks, const std::string& label) {
    if (networks.driver == nullptr || networks.driver->address().empty()) {
        return fail(Errc::invalid_argument,
                    "address_mode \"driver\" needs a task to which its driver gave an address; use "
                    "\"host\", or \"alloc\" with a bridge network");
    }
    for (const auto& port : networks.driver->ports()) {
        if (port.key() != label) continue;
        return Endpoint{networks.driver->address(), static_cast<int>(port.value())};
    }
    return inside(networks, networks.driver->address(), label);
}

}  // namespace

Result<Endpoint> find_endpoint(const Networks& networks, const std::string& mode,
                               const std::string& label) {
    const bool is_advertised = networks.driver != nullptr && networks.driver->is_advertised();
    if (mode == "driver" || (mode == "auto" && is_advertised)) return at_driver(networks, label);
    if (mode != "alloc" && mode != "alloc_ipv6") return on_host(networks, label);
    const schema::AllocNetworkStatus& own = networks.allocation.network_status();
    const std::string& address = mode == "alloc" ? own.address() : own.address_ipv6();
    if (!address.empty()) return inside(networks, address, label);
    return fail(Errc::invalid_argument,
                "address_mode " + quoted(mode) +
                    " needs a bridge or CNI network that gives the allocation such an address");
}

}  // namespace drover::client
