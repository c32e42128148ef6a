#include "engine/client/allocation/redirection.hpp"

#include <algorithm>
#include <set>

#include "engine/base/uuid.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/port_index.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::client {
namespace {

using schema::JsonValue;

int inner_port(const schema::AllocatedPorts& ports, const std::string& label) {
    const schema::PortMapping* const port = ports.find(label);
    if (port == nullptr) return schema::port_number(label);
    return port->to() > 0 ? port->to() : port->value();
}

int default_of(const schema::Node& node, const std::string& key) {
    const auto value =
        schema::value_of_key(node.meta(), "connect.transparent_proxy.default_" + key);
    return schema::port_number(value.value_or(""));
}

// Static ports and exposed paths are meant for callers outside the mesh.
JsonValue::Array open_ports(const schema::AllocatedPorts& allocated,
                            const schema::NetworkResource& network,
                            const schema::ConsulProxy& proxy) {
    std::set<std::string> ports;
    const auto add = [&](const std::string& label) {
        ports.insert(std::to_string(inner_port(allocated, label)));
    };
    for (const std::string& label : proxy.transparent_proxy().exclude_inbound_ports()) add(label);
    for (const auto& path : proxy.expose().paths()) add(path.listener_port());
    for (const schema::Port& port : network.reserved_ports()) add(port.label());
    return {ports.begin(), ports.end()};
}

void use_consul_dns(const schema::Node& node, const std::string& cluster, JsonValue& rules,
                    schema::NetworkResource& network) {
    const auto attribute = [&](const std::string& name) {
        return std::string{schema::attribute_of(node, name)};
    };
    const std::string address =
        attribute(schema::cluster_attribute("unique.consul", cluster, "dns.addr"));
    const int port =
        schema::port_number(attribute(schema::cluster_attribute("consul", cluster, "dns.port")));
    if (address.empty() || port == 0) return;
    rules.set("ConsulDNSIP", address);
    rules.set("ConsulDNSPort", port);
    network.mutable_dns()->add_servers(address);
}

}  // namespace

void add_redirection(const schema::Node& node, const schema::TaskGroup& group,
                     const schema::Allocation& allocation, schema::NetworkResource& network) {
    if (network.has_cni() &&
        network.mode() == "bridge") {  // a job must not call the plugin by itself
        auto& arguments = *network.mutable_cni()->mutable_args();
        arguments.erase(std::remove_if(arguments.begin(), arguments.end(),
                                       [](const auto& one) {
                                           return one.key() == schema::redirection_argument;
                                       }),
                        arguments.end());
    }
    for (const schema::Service& service : group.services()) {
        const schema::ConsulProxy& proxy = service.connect().sidecar_service().proxy();
        if (!proxy.has_transparent_proxy() || schema::mesh_task_of(group, service) == nullptr)
            continue;
        const schema::ConsulTransparentProxy& block = proxy.transparent_proxy();
        const schema::AllocatedPorts ports = schema::ports_of(allocation);
        JsonValue::Array outbound;
        for (const std::uint32_t port : block.exclude_outbound_ports())
            outbound.emplace_back(std::to_string(port));
        JsonValue rules = JsonValue::Object{
            {"ProxyUserID",
             block.uid().empty() ? std::to_string(default_of(node, "uid")) : block.uid()},
            {"ProxyInboundPort", inner_port(ports, schema::sidecar_port_label(service))},
            {"ProxyOutboundPort", block.outbound_port() == 0
                                      ? default_of(node, "outbound_port")
                                      : static_cast<int>(block.outbound_port())},
            {"ExcludeInboundPorts", open_ports(ports, network, proxy)},
            {"ExcludeOutboundPorts", std::move(outbound)},
            {"ExcludeOutboundCIDRs", JsonValue::Array(block.exclude_outbound_cidrs().begin(),
                                                      block.exclude_outbound_cidrs().end())},
            {"ExcludeUIDs",
             JsonValue::Array(block.exclude_uids().begin(), block.exclude_uids().end())},
            {"NetNS", "/run/netns/" + Uuid::from_raw(allocation.id()).value_or(Uuid{}).text()}};
        if (!block.no_dns())
            use_consul_dns(node, schema::consul_cluster_of(service, group, nullptr), rules,
                           network);
        schema::add_pair(*network.mutable_cni()->mutable_args(), schema::redirection_argument,
                         schema::print_json(rules));
    }
}

}  // namespace drover::client
