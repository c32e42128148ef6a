#include "engine/jobspec/connect/expansion.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/jobspec/canonicalise.hpp"
#include "engine/jobspec/connect/job_variables.hpp"
#include "engine/jobspec/connect/proxy_task.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/work_budget.hpp"

namespace drover::jobspec {
namespace {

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

void canonicalise_gateway(const schema::TaskGroup& group, schema::Service& service) {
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
}

void mark_native_task(schema::TaskGroup& group, schema::Service& service) {
    if (service.task_name().empty() && group.tasks_size() == 1)
        service.set_task_name(group.tasks(0).name());
    for (schema::Task& task : *group.mutable_tasks()) {
        if (task.name() == service.task_name()) task.set_kind(schema::mesh_kind(service));
    }
}

std::string exposed_port_label(const schema::Service& service, const schema::ServiceCheck& check) {
    std::string label = "svc_" + service.name() + "_ck_";
    std::uint64_t hash = schema::hash128(check.name() + '\0' + check.path()).low;
    for (int digit = 0; digit < 6; ++digit, hash /= 16) label += "0123456789abcdef"[hash % 16];
    return label;
}

class GroupExpansion {
public:
    GroupExpansion(schema::TaskGroup& group, const JobVariables& variables,
                   schema::WorkBudget& budget)
        : group_{group}, variables_{variables}, budget_{budget}, ports_{schema::ports_of(group)} {}

    Result<void> run() {
        for (schema::Service& service : *group_.mutable_services()) {
            if (service.connect().native()) mark_native_task(group_, service);
        }
        if (group_.networks().empty()) return {};
        for (const auto step : {&GroupExpansion::add_proxy, &GroupExpansion::expose_checks}) {
            for (schema::Service& service : *group_.mutable_services()) {
                if (auto done = (this->*step)(service); !done) return done;
            }
        }
        return {};
    }

private:
    // The job also keeps the part's name in other places.
    Result<void> pay_for(const google::protobuf::Message& part) {
        return budget_.spend_bytes(4 * schema::memory_of(part),
                                   "the proxies and exposed checks of the connect blocks",
                                   "split the job");
    }

    void add_dynamic_port(const std::string& label) {
        if (ports_.find(label) != nullptr) return;
        schema::Port& port = *group_.mutable_networks(0)->add_dynamic_ports();
        port.set_label(label);
        port.set_to(-1);
        ports_.add(port);
    }

    void add_gateway_ports(schema::Service& service) {
        const schema::ConsulGateway& gateway = service.connect().gateway();
        if (gateway.has_mesh()) add_dynamic_port(schema::mesh_name(service) + "-lan");
        if (!gateway.has_terminating() || !service.port_label().empty()) return;
        service.set_port_label(schema::mesh_name(service));
        add_dynamic_port(service.port_label());
    }

    Result<void> add_proxy(schema::Service& service) {
        const std::string role = schema::mesh_role(service.connect());
        if (role.empty() || role == "native") return {};
        return variables_.interpolate(*service.mutable_name(), "the service name")
            .and_then([&] {
                return variables_.interpolate(*service.mutable_port_label(), "the service port");
            })
            .and_then([&] {
                if (role == "proxy") {
                    add_dynamic_port(schema::sidecar_port_label(service));
                } else {
                    canonicalise_gateway(group_, service);
                    add_gateway_ports(service);
                }
                return pay_for(add_proxy_task(group_, service));
            });
    }

    Result<void> expose_checks(schema::Service& service) {
        const int local_port = local_port_of(ports_, service);
        if (!service.connect().has_sidecar_service() || local_port == 0) return {};
        schema::ConsulSidecarService& sidecar =
            *service.mutable_connect()->mutable_sidecar_service();
        std::set<std::pair<std::string_view, std::string_view>> exposed;
        for (const schema::ConsulExposePath& path : sidecar.proxy().expose().paths())
            exposed.emplace(path.listener_port(), path.path());
        for (schema::ServiceCheck& check : *service.mutable_checks()) {
            if (!check.expose() || !check.path().starts_with('/')) continue;
            if (check.port_label().empty()) {
                check.set_port_label(exposed_port_label(service, check));
                add_dynamic_port(check.port_label());
            }
            if (!exposed.emplace(check.port_label(), check.path()).second) continue;
            schema::ConsulExposePath& path =
                *sidecar.mutable_proxy()->mutable_expose()->add_paths();
            path.set_path(check.path());
            path.set_protocol(check.protocol());
            path.set_local_path_port(local_port);
            path.set_listener_port(check.port_label());
            if (auto paid = pay_for(path); !paid) return paid;
        }
        return {};
    }

    schema::TaskGroup& group_;
    const JobVariables& variables_;
    schema::WorkBudget& budget_;
    schema::DeclaredPorts ports_;
};

}  // namespace

int local_port_of(const schema::DeclaredPorts& ports, const schema::Service& service) {
    const schema::Port* const port = ports.find(service.port_label());
    if (port == nullptr) return schema::port_number(service.port_label());
    return port->value() > 0 ? port->value() : std::max(port->to(), 0);
}

Result<void> expand_connect(schema::Job& job) {
    const auto has_connect = [](const schema::TaskGroup& group) {
        return std::ranges::any_of(group.services(), &schema::Service::has_connect);
    };
    if (std::ranges::none_of(job.task_groups(), has_connect)) return {};
    if (auto within = check_bounds(job); !within) return within;
    schema::WorkBudget budget{*schema::Job::descriptor()};
    JobVariables variables{job};
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        if (!has_connect(group)) continue;
        variables.enter(group);
        if (const auto done = GroupExpansion{group, variables, budget}.run(); !done)
            return fail(done.error().code,
                        "group " + drover::quoted(group.name()) + ": " + done.error().message);
        canonicalise_group(job, group);
    }
    return {};
}

}  // namespace drover::jobspec
