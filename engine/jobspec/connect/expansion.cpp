// See expansion.hpp.
#include "engine/jobspec/connect/expansion.hpp"

#include <algorithm>
#include <map>

#include "engine/jobspec/bounds.hpp"
#include "engine/jobspec/canonicalise.hpp"
#include "engine/jobspec/connect/proxy_task.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/objects/mesh.hpp"

namespace drover::jobspec {
namespace {

// Tasks and ports are named after the service, so its name gets what is known without a node.
std::string with_job_variables(const schema::Job& job, const schema::TaskGroup& group,
                               std::string text) {
    if (text.find("${") == std::string::npos) return text;
    std::map<std::string, std::string> known{{"JOB_ID", job.id()},
                                             {"JOB_NAME", job.name()},
                                             {"GROUP_NAME", group.name()},
                                             {"NAMESPACE", job.namespace_()}};
    for (const auto* const meta : {&job.meta(), &group.meta()}) {
        for (const schema::StringPair& pair : *meta) known["META_" + pair.key()] = pair.value();
    }
    for (const auto& [name, value] : known) replace_all(text, "${NOMAD_" + name + "}", value);
    return text;
}

void add_dynamic_port(schema::TaskGroup& group, const std::string& label) {
    if (schema::group_port(group, label) != nullptr) return;
    schema::Port& port = *group.mutable_networks(0)->add_dynamic_ports();
    port.set_label(label);
    port.set_to(-1);
}

void expose_check(schema::TaskGroup& group, schema::Service& service, schema::ServiceCheck& check) {
    if (check.port_label().empty()) {
        std::string label = "svc_" + service.name() + "_ck_";
        std::uint64_t hash = schema::hash128(check.name() + '\0' + check.path()).low;
        for (int digit = 0; digit < 6; ++digit, hash /= 16) label += "0123456789abcdef"[hash % 16];
        check.set_port_label(label);
        add_dynamic_port(group, label);
    }
    auto& paths = *service.mutable_connect()
                       ->mutable_sidecar_service()
                       ->mutable_proxy()
                       ->mutable_expose()
                       ->mutable_paths();
    if (std::ranges::any_of(paths, [&](const auto& one) {
            return one.listener_port() == check.port_label() && one.path() == check.path();
        }))
        return;
    schema::ConsulExposePath& path = *paths.Add();
    path.set_path(check.path());
    path.set_protocol(check.protocol());
    path.set_local_path_port(local_port_of(group, service));
    path.set_listener_port(check.port_label());
}

// The node's address does not exist in the group's network. The node replaces the port -1.
void bind_to_all_addresses(schema::ConsulGateway& gateway) {
    std::map<std::string, int> ports;
    for (const auto& listener : gateway.ingress().listeners()) {
        for (const auto& one : listener.services()) ports[one.name()] = listener.port();
    }
    if (gateway.has_terminating()) ports = {{"default", -1}};
    if (gateway.has_mesh()) ports = {{"lan", -1}, {"wan", -1}};
    gateway.mutable_proxy()->set_envoy_gateway_no_default_bind(true);
    for (const auto& [name, port] : ports) {
        auto& address = *gateway.mutable_proxy()->add_envoy_gateway_bind_addresses();
        address.set_name(name);
        address.set_address("0.0.0.0");
        address.set_port(port);
    }
}

void expand_gateway(schema::TaskGroup& group, schema::Service& service) {
    schema::ConsulGateway& gateway = *service.mutable_connect()->mutable_gateway();
    schema::ConsulGatewayProxy& proxy = *gateway.mutable_proxy();
    if (!proxy.has_connect_timeout()) proxy.set_connect_timeout(5 * time_unit::second);
    if (!schema::is_on_host_network(group) && !proxy.envoy_gateway_no_default_bind() &&
        !proxy.envoy_gateway_bind_tagged_addresses() &&
        proxy.envoy_gateway_bind_addresses().empty())
        bind_to_all_addresses(gateway);
    for (int i = 0; i < gateway.ingress().listeners_size(); ++i) {
        if (gateway.ingress().listeners(i).protocol().empty())
            gateway.mutable_ingress()->mutable_listeners(i)->set_protocol("tcp");
    }
    if (gateway.has_mesh()) add_dynamic_port(group, schema::mesh_name(service) + "-lan");
    if (!gateway.has_terminating() || !service.port_label().empty()) return;
    service.set_port_label(schema::mesh_name(service));
    add_dynamic_port(group, service.port_label());
}

void mark_native_task(schema::TaskGroup& group, schema::Service& service) {
    if (service.task_name().empty() && group.tasks_size() == 1)
        service.set_task_name(group.tasks(0).name());
    for (schema::Task& task : *group.mutable_tasks()) {
        if (task.name() == service.task_name()) task.set_kind(schema::mesh_kind(service));
    }
}

void expand_group(const schema::Job& job, schema::TaskGroup& group) {
    for (schema::Service& service : *group.mutable_services()) {
        if (service.connect().native()) mark_native_task(group, service);
    }
    for (schema::Service& service : *group.mutable_services()) {
        const std::string role = schema::mesh_role(service.connect());
        if (role.empty() || role == "native" || group.networks().empty()) continue;
        service.set_name(with_job_variables(job, group, service.name()));
        service.set_port_label(with_job_variables(job, group, service.port_label()));
        role == "proxy" ? add_dynamic_port(group, schema::sidecar_port_label(service))
                        : expand_gateway(group, service);
        add_proxy_task(group, service);
    }
    for (schema::Service& service : *group.mutable_services()) {
        if (!service.connect().has_sidecar_service() || group.networks().empty() ||
            local_port_of(group, service) == 0)
            continue;
        for (schema::ServiceCheck& check : *service.mutable_checks()) {
            if (check.expose() && check.path().starts_with('/'))
                expose_check(group, service, check);
        }
    }
    canonicalise_group(job, group);
}

}  // namespace

int local_port_of(const schema::TaskGroup& group, const schema::Service& service) {
    const schema::Port* const port = schema::group_port(group, service.port_label());
    if (port == nullptr) return schema::port_number(service.port_label());
    return port->value() > 0 ? port->value() : std::max(port->to(), 0);
}

void expand_connect(schema::Job& job) {
    const auto has_connect = [](const schema::TaskGroup& group) {
        return std::ranges::any_of(group.services(), &schema::Service::has_connect);
    };
    if (std::ranges::none_of(job.task_groups(), has_connect) || !check_bounds(job)) return;
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (has_connect(group)) expand_group(job, group);
    }
}

}  // namespace drover::jobspec
