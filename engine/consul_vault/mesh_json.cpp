// Converts `connect` blocks to the JSON of Consul's API. Unset keys are left out, because an older
// Consul refuses those that it does not know.
#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/consul_vault/consul_registration.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/port_index.hpp"
#include "engine/schema/objects/services.hpp"

namespace drover::consul_vault {
namespace {

// The maps that users write stay as they are, because an empty value means something there.
Json without_unset(Json json) {
    if (json.array() != nullptr) {
        for (Json& item : *json.array()) item = without_unset(std::move(item));
    }
    if (json.object() == nullptr) return json;
    Json::Object kept;
    for (const auto& [name, value] : members_of(json)) {
        const bool is_map = name == "Config" || name == "Meta" || name == "Add" || name == "Set";
        Json one = is_map ? value : without_unset(value);
        const std::initializer_list<Json> unset{Json{}, false,         0,
                                                "",     Json::Array{}, Json::Object{}};
        if (std::ranges::count(unset, one) == 0) kept.emplace_back(name, std::move(one));
    }
    return kept;
}

const schema::PortMapping& allocated_port(const schema::AllocatedPorts& ports,
                                          const std::string& label) {
    const schema::PortMapping* const port = ports.find(label);
    return port != nullptr ? *port : schema::PortMapping::default_instance();
}

Json sidecar_config(const schema::Allocation& allocation, const schema::PortMapping& port,
                    const Json& written) {
    Json config = members_of(written);
    if (config.find("bind_address") == nullptr)
        config.set("bind_address",
                   allocation.network_status().address_ipv6().empty() ? "0.0.0.0" : "::");
    if (config.find("bind_port") == nullptr)
        config.set("bind_port", port.to() > 0 ? port.to() : port.value());
    Json::Array tags = items_of(member(config, "envoy_stats_tags"));
    const auto add_tag = [&](const std::string& prefix, const std::string& value) {
        if (std::ranges::none_of(tags, [&](const Json& one) {
                return one.text() != nullptr && one.text()->starts_with(prefix);
            }))
            tags.emplace_back(prefix + value);
    };
    add_tag("nomad.alloc_id=", Uuid::from_raw(allocation.id()).value_or(Uuid{}).text());
    add_tag("nomad.group=", allocation.task_group());
    add_tag("nomad.job=", allocation.job_id());
    add_tag("nomad.namespace=", allocation.namespace_());
    config.set("envoy_stats_tags", std::move(tags));
    return config;
}

Json sidecar_registration(const client::ServiceInstance& instance) {
    const schema::ConsulSidecarService& block = instance.service.connect().sidecar_service();
    const schema::AllocatedPorts ports = schema::ports_of(*instance.mesh_allocation);
    const schema::PortMapping& port = allocated_port(ports, instance.mesh_port);
    Json::Array paths;
    for (const schema::ConsulExposePath& path : block.proxy().expose().paths())
        paths.emplace_back(schema::to_json_value(path))
            .set("ListenerPort", allocated_port(ports, path.listener_port()).value());
    Json proxy = schema::to_json_value(block.proxy());
    proxy.set("Expose", Json::Object{{"Paths", std::move(paths)}});
    proxy.set("Config", sidecar_config(*instance.mesh_allocation, port, member(proxy, "Config")));
    proxy.remove("TransparentProxy");
    if (block.proxy().has_transparent_proxy()) proxy.set("Mode", "transparent");
    Json::Array checks;
    checks.emplace_back(Json::Object{{"Name", "Connect Sidecar Aliasing " + instance.id},
                                     {"AliasService", instance.id}});
    const std::string host =
        !port.host_ip().contains(':') ? port.host_ip() : "[" + port.host_ip() + "]";
    if (!block.disable_default_tcp_check())
        checks.emplace_back(
            Json::Object{{"Name", client::sidecar_check_name},
                         {"TCP", host + ":" + std::to_string(port.value())},
                         {"Interval", duration_text(client::sidecar_check_interval)}});
    return without_unset(Json::Object{{"Address", port.host_ip()},
                                      {"Port", port.value()},
                                      {"Tags", schema::to_json_member(block, "Tags")},
                                      {"Meta", schema::to_json_member(block, "Meta")},
                                      {"Proxy", std::move(proxy)},
                                      {"Checks", std::move(checks)}});
}

Json gateway_config(const client::ServiceInstance& instance) {
    const schema::ConsulGatewayProxy& proxy = instance.service.connect().gateway().proxy();
    const int lan_port =
        allocated_port(schema::ports_of(*instance.mesh_allocation), instance.mesh_port).value();
    Json::Object addresses;
    for (const auto& one : proxy.envoy_gateway_bind_addresses()) {
        const int allocated = one.name() == "lan" ? lan_port : instance.port;
        addresses.emplace_back(one.name(),
                               Json::Object{{"Address", one.address()},
                                            {"Port", one.port() < 0 ? allocated : one.port()}});
    }
    Json config = without_unset(Json::Object{
        {"connect_timeout_ms", proxy.connect_timeout() / 1'000'000},
        {"envoy_gateway_bind_addresses", std::move(addresses)},
        {"envoy_gateway_no_default_bind", proxy.envoy_gateway_no_default_bind()},
        {"envoy_gateway_bind_tagged_addresses", proxy.envoy_gateway_bind_tagged_addresses()},
        {"envoy_dns_discovery_type", proxy.envoy_dns_discovery_type()}});
    for (const Json written = schema::to_json_member(proxy, "Config");
         const auto& [name, value] : members_of(written))
        config.set(name, value);
    return config;
}

// Of a service's `tls` block, Consul takes only `sds`.
Json ingress_entry(schema::ConsulIngressConfigEntry entry) {
    for (auto& listener : *entry.mutable_listeners()) {
        for (auto& service : *listener.mutable_services()) {
            const auto sds = service.tls().sds();
            service.clear_tls();
            *service.mutable_tls()->mutable_sds() = sds;
        }
    }
    return schema::to_json_value(entry);
}

}  // namespace

void add_mesh_registration(const client::ServiceInstance& instance, Json& registration) {
    if (!instance.mesh_allocation) return;
    const std::string role = schema::mesh_role(instance.service.connect());
    if (role == "native") return registration.set("Connect", Json::Object{{"Native", true}});
    if (role == "proxy")
        return registration.set("Connect",
                                Json::Object{{"SidecarService", sidecar_registration(instance)}});
    registration.set("Kind", role + "-gateway");
    registration.set("Proxy", Json::Object{{"Config", gateway_config(instance)}});
}

// Consul numbers the checks that have no ID, and sidecar_registration() puts this one second.
std::string sidecar_check_id(const std::string& instance_id) {
    return "service:" + instance_id + sidecar_suffix + ":2";
}

bool has_sidecar_check(const Json& registration) {
    const Json& sidecar = member(member(registration, "Connect"), "SidecarService");
    return items_of(member(sidecar, "Checks")).size() > 1;
}

std::vector<GatewayEntry> gateway_entries(const schema::Job& job) {
    std::vector<GatewayEntry> entries;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Service& service : group.services()) {
            const schema::ConsulGateway& gateway = service.connect().gateway();
            if (!gateway.has_ingress() && !gateway.has_terminating()) continue;
            Json body =
                without_unset(gateway.has_ingress() ? ingress_entry(gateway.ingress())
                                                    : schema::to_json_value(gateway.terminating()));
            body.set("Kind", schema::mesh_role(service.connect()) + "-gateway");
            body.set("Name", service.name());
            const std::string& space = group.consul().namespace_();
            entries.push_back({schema::consul_cluster_of(service, group, nullptr),
                               space.empty() ? job.consul_namespace() : space,
                               group.consul().partition(), std::move(body)});
        }
    }
    return entries;
}

}  // namespace drover::consul_vault
