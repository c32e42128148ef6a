// Rules of the `connect` block. They hold before and after expand_connect().
#include <algorithm>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/hcl/functions/network.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/jobspec/validator.hpp"
#include "engine/schema/objects/mesh.hpp"

namespace drover::jobspec {
namespace {

void require_port(std::int64_t port, const char* field, Findings& findings) {
    if (port > 0 && port <= UINT16_MAX) return;
    findings.error(field + (" is " + std::to_string(port)) + "; write a port from 1 to 65535");
}

void validate_upstream(const schema::ConsulUpstream& upstream, std::set<std::string>& listeners,
                       Findings findings) {
    findings.require(!upstream.destination_name().empty(),
                     "destination_name is missing; name the service to reach");
    std::string address = upstream.local_bind_socket_path();
    if (address.empty() || upstream.local_bind_port() != 0)
        require_port(upstream.local_bind_port(), "local_bind_port", findings);
    if (address.empty())
        address = upstream.local_bind_address() + ":" + std::to_string(upstream.local_bind_port());
    findings.require(listeners.insert(address).second,
                     "another upstream of the group listens at " + quoted(address) +
                         "; change local_bind_port or local_bind_socket_path");
    findings.require(is_one_of(upstream.mesh_gateway().mode(), {"", "local", "remote", "none"}),
                     "mesh_gateway.mode is " + quoted(upstream.mesh_gateway().mode()) +
                         "; write local, remote or none");
}

void validate_redirection(const schema::TaskGroup& group, const schema::DeclaredPorts& ports,
                          const schema::ConsulTransparentProxy& block, Findings findings) {
    findings.require(
        std::ranges::count_if(group.services(), &schema::Service::has_connect) == 1,
        "the group has another connect block; move that service to a group of its own");
    findings.require(
        block.no_dns() || std::ranges::none_of(group.networks(), &schema::NetworkResource::has_dns),
        "it replaces network.dns; remove that block, or set no_dns = true");
    const auto require_uid = [&](const std::string& field, const std::string& uid) {
        findings.require(uid == "0" || schema::port_number(uid) != 0,
                         field + " has " + quoted(uid) + "; write a user ID from 0 to 65535");
    };
    if (!block.uid().empty()) require_uid("uid", block.uid());
    for (const std::string& uid : block.exclude_uids()) require_uid("exclude_uids", uid);
    if (block.outbound_port() != 0) require_port(block.outbound_port(), "outbound_port", findings);
    for (const std::uint32_t port : block.exclude_outbound_ports())
        require_port(port, "one of exclude_outbound_ports", findings);
    for (const std::string& port : block.exclude_inbound_ports())
        findings.require(schema::port_number(port) != 0 || ports.find(port) != nullptr,
                         "exclude_inbound_ports has " + quoted(port) +
                             "; write a number, or a port of the group's network");
    for (const std::string& range : block.exclude_outbound_cidrs())
        findings.require(
            hcl::is_network_prefix(range),
            "exclude_outbound_cidrs has " + quoted(range) + "; write a range such as 10.0.0.0/8");
}

void validate_sidecar(const schema::TaskGroup& group, const schema::DeclaredPorts& ports,
                      const schema::ConsulProxy& proxy, std::set<std::string>& listeners,
                      Findings findings) {
    if (proxy.local_service_port() != 0)
        require_port(proxy.local_service_port(), "local_service_port", findings);
    for (const schema::ConsulExposePath& path : proxy.expose().paths()) {
        if (path.local_path_port() != 0)
            require_port(path.local_path_port(), "expose.path.local_path_port", findings);
    }
    for (const schema::ConsulUpstream& one : proxy.upstreams())
        validate_upstream(one, listeners,
                          findings.at("upstreams " + quoted(one.destination_name())));
    for (const schema::ConsulExposePath& path : proxy.expose().paths())
        findings.require(
            ports.find(path.listener_port()) != nullptr || path.listener_port().contains("${"),
            "expose.path.listener_port is " + quoted(path.listener_port()) +
                "; name a port of the group's network");
    if (proxy.has_transparent_proxy())
        validate_redirection(group, ports, proxy.transparent_proxy(),
                             findings.at("transparent_proxy"));
}

void validate_listener(const schema::ConsulIngressListener& listener, Findings findings) {
    require_port(listener.port(), "port", findings);
    findings.require(
        is_one_of(listener.protocol(), {"", "tcp", "http", "http2", "grpc"}),
        "protocol is " + quoted(listener.protocol()) + "; write tcp, http, http2 or grpc");
    findings.require(!listener.services().empty(), "it serves nothing; add a service block");
    for (const schema::ConsulIngressService& one : listener.services()) {
        findings.require(!one.name().empty(),
                         "service.name is missing; name a service of the mesh");
        findings.require(
            !is_one_of(listener.protocol(), {"", "tcp"}) ||
                (one.name() != "*" && one.hosts().empty()),
            "the protocol tcp allows no hosts and no name \"*\"; set protocol = \"http\"");
    }
}

void validate_gateway_proxy(const schema::ConsulGatewayProxy& proxy, Findings findings) {
    const std::string& discovery = proxy.envoy_dns_discovery_type();
    findings.require(
        is_one_of(discovery, {"", "STRICT_DNS", "LOGICAL_DNS"}),
        "envoy_dns_discovery_type is " + quoted(discovery) + "; write STRICT_DNS or LOGICAL_DNS");
    findings.require(proxy.connect_timeout() >= 0,
                     "connect_timeout is " + duration_text(Duration{proxy.connect_timeout()}) +
                         "; write a time such as 5s");
    for (const auto& one : proxy.envoy_gateway_bind_addresses()) {
        // The node replaces -1 by the service's port.
        if (one.port() == -1 || one.port() == 0) continue;
        Findings here = findings.at("envoy_gateway_bind_addresses " + quoted(one.name()));
        require_port(one.port(), "port", here);
    }
}

void validate_gateway(const schema::Service& service, Findings findings) {
    const schema::ConsulGateway& gateway = service.connect().gateway();
    findings.require(
        int{gateway.has_ingress()} + int{gateway.has_terminating()} + int{gateway.has_mesh()} == 1,
        "write exactly one of ingress, terminating and mesh");
    findings.require(!gateway.has_mesh() || !service.port_label().empty(),
                     "mesh needs a port for other datacenters; set the service's port");
    findings.require(!gateway.has_ingress() || !gateway.ingress().listeners().empty(),
                     "ingress listens nowhere; add a listener block");
    findings.require(!gateway.has_terminating() || !gateway.terminating().services().empty(),
                     "terminating serves nothing; add a service block");
    for (const auto& listener : gateway.ingress().listeners())
        validate_listener(listener, findings.at("listener"));
    for (const schema::ConsulLinkedService& one : gateway.terminating().services()) {
        findings.require(!one.name().empty(),
                         "service.name is missing; name a service outside the mesh");
        findings.require(
            one.cert_file().empty() == one.key_file().empty() &&
                (!one.ca_file().empty() || (one.cert_file().empty() && one.sni().empty())),
            "service " + quoted(one.name()) +
                " has half of a TLS set-up; set ca_file, and cert_file only together with "
                "key_file");
    }
    validate_gateway_proxy(gateway.proxy(), findings.at("proxy"));
}

void validate_block(const schema::TaskGroup& group, const schema::DeclaredPorts& ports,
                    const schema::Service& service, std::set<std::string>& listeners,
                    Findings findings) {
    const schema::ConsulConnect& block = service.connect();
    if (int{block.native()} + int{block.has_sidecar_service()} + int{block.has_gateway()} != 1)
        return findings.error("write exactly one of sidecar_service, gateway and native = true");
    if (block.native()) {
        if (block.has_sidecar_task())
            findings.warning("sidecar_task has no effect with native = true");
        return findings.require(
            service.task_name().empty()
                ? group.tasks_size() == 1
                : std::ranges::count(group.tasks(), service.task_name(), &schema::Task::name) != 0,
            "native needs the task that speaks Connect; set the service's task to one of the "
            "group");
    }
    const std::string mode = group.networks_size() == 1 ? group.networks(0).mode() : "none";
    findings.require(
        mode == "bridge" || mode.starts_with("cni/") || (block.has_gateway() && mode != "none"),
        std::string{"its proxy needs one network in the group; write network { mode = \"bridge\" "
                    "}, or use cni/NAME"} +
            (block.has_gateway() ? " or host" : ""));
    if (block.has_gateway()) return validate_gateway(service, findings.at("gateway"));
    findings.require(
        service.name().contains("${") ||
            std::ranges::none_of(service.name(), [](char c) { return c >= 'A' && c <= 'Z'; }),
        "the mesh cannot route a name with capitals; write the service's name in lower case");
    validate_sidecar(group, ports, block.sidecar_service().proxy(), listeners,
                     findings.at("sidecar_service"));
}

}  // namespace

void validate_connect(const schema::TaskGroup& group, const schema::DeclaredPorts& ports,
                      const Findings& findings) {
    std::set<std::string> listeners;
    for (const schema::Service& service : group.services()) {
        Findings own = findings.at("service " + quoted(service.name()));
        if (service.has_connect())
            validate_block(group, ports, service, listeners, own.at("connect"));
        if (std::ranges::none_of(service.checks(), &schema::ServiceCheck::expose)) continue;
        if (!service.connect().has_sidecar_service()) {
            own.warning("a check with expose is not run without connect.sidecar_service");
        } else if (local_port_of(ports, service) == 0) {
            own.error("a check with expose needs the service's port inside the network, and " +
                      quoted(service.port_label()) +
                      " has none; write a number, or give the port `to`");
        }
    }
    for (const schema::Task& task : group.tasks()) {
        if (std::ranges::any_of(task.services(), &schema::Service::has_connect))
            findings.at("task " + quoted(task.name()))
                .error("a service with connect belongs to the group; move it out of the task");
        if (!task.kind().empty() && schema::mesh_service_of(group, task) == nullptr)
            findings.at("task " + quoted(task.name()))
                .warning("kind has no effect, because it names no service with connect");
    }
}

}  // namespace drover::jobspec
