#include "agent/client/fingerprint/networks.hpp"

#include <vector>

#include "agent/log/log.hpp"
#include "engine/schema/node.pb.h"
#include "io/net/interfaces.hpp"
#include "io/net/ip.hpp"

namespace drover::agent {
namespace {

using schema::NodeNetworkResource;

bool has_host_mode(const auto& network) { return network.mode() == "host"; }

// Returns the bridge and CNI networks, which are appended again after the host's networks.
template <class List>
List without_host(const List& list) {
    List others;
    for (const auto& network : list) {
        if (!has_host_mode(network)) *others.Add() = network;
    }
    return others;
}

void add_address(NodeNetworkResource& network, const std::string& address, const std::string& alias,
                 const std::string& reserved_ports) {
    auto& one = *network.add_addresses();
    one.set_family(!address.contains(':') ? "ipv4" : "ipv6");
    one.set_alias(alias);
    one.set_address(address);
    one.set_reserved_ports(reserved_ports);
}

void add_main(schema::NodeResources& resources, const drivers::NetworkInterface& network) {
    auto& listed = *resources.add_networks();
    listed.set_mode("host");
    listed.set_device(network.device);
    listed.set_ip(network.addresses.front());
    listed.set_cidr(network.cidrs.empty() ? "" : network.cidrs.front());
    listed.set_mbits(static_cast<std::int32_t>(network.speed_mbits));
    auto& detailed = *resources.add_node_networks();
    detailed.set_mode("host");
    detailed.set_device(network.device);
    detailed.set_mac_address(network.mac);
    detailed.set_speed(static_cast<std::int32_t>(network.speed_mbits));
    for (const auto& address : network.addresses) add_address(detailed, address, "default", "");
}

NodeNetworkResource& network_of(schema::NodeResources& resources, const std::string& device) {
    for (auto& network : *resources.mutable_node_networks()) {
        if (has_host_mode(network) && network.device() == device) return network;
    }
    auto& made = *resources.add_node_networks();
    made.set_mode("host");
    made.set_device(device);
    return made;
}

bool belongs(const io::InterfaceAddress& address, const network::HostNetwork& network) {
    if (address.passing || (address.ip.v6 && address.ip.is_link_local())) return false;
    if (!network.interface.empty() && address.device != network.interface) return false;
    const auto range = io::IpNetwork::parse(network.cidr);
    return !range || range->contains(address.ip);
}

void add_named(schema::Node& node, const std::string& name, const network::HostNetwork& network,
               const std::vector<io::InterfaceAddress>& addresses) {
    auto& info = *node.add_host_networks();
    info.set_name(name);
    info.set_cidr(network.cidr);
    info.set_interface(network.interface);
    info.set_reserved_ports(network.reserved_ports);
    for (const auto& address : addresses) {
        if (!belongs(address, network)) continue;
        add_address(network_of(*node.mutable_node_resources(), address.device), address.ip.text(),
                    name, network.reserved_ports);
    }
}

}  // namespace

void fill_host_networks(schema::Node& node, const network::NetworkOptions& options,
                        const drivers::NetworkInterface& main) {
    auto& resources = *node.mutable_node_resources();
    const auto listed = without_host(resources.networks());
    const auto detailed = without_host(resources.node_networks());
    resources.clear_networks();
    resources.clear_node_networks();
    node.clear_host_networks();
    if (!main.addresses.empty()) add_main(resources, main);
    if (!options.host_networks.empty()) {
        const auto interfaces = io::read_interfaces();
        for (const auto& [name, network] : options.host_networks)
            add_named(node, name, network,
                      interfaces ? interfaces->addresses : std::vector<io::InterfaceAddress>{});
    }
    resources.mutable_networks()->MergeFrom(listed);
    resources.mutable_node_networks()->MergeFrom(detailed);
}

void fill_offered_networks(schema::Node& node, const network::NetworkOptions& options,
                           network::AvailableNetworks offers,
                           std::map<std::string, std::string>& attributes) {
    for (const auto& problem : offers.problems) log(LogLevel::warn, "client.network", problem);
    attributes.merge(offers.attributes);
    for (const auto& mode : offers.modes) {
        node.mutable_node_resources()->add_networks()->set_mode(mode);
        auto& detailed = *node.mutable_node_resources()->add_node_networks();
        detailed.set_mode(mode);
        if (mode == "bridge") detailed.set_device(options.bridge.name);
    }
}

}  // namespace drover::agent
