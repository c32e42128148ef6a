#include "engine/client/services/service_plan.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/services/service_address.hpp"
#include "engine/client/task/environment.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::client {
namespace {

// Limits how much interpolation may enlarge a service, which is sent in every allocation update.
constexpr std::size_t service_growth_bytes_max = 256UL << 10U;

void fill_in_texts(const Interpolation& known, std::initializer_list<std::string*> texts) {
    for (std::string* const text : texts) *text = known.text(*text);
}

void fill_in_sidecar(const Interpolation& known, schema::ConsulSidecarService& sidecar) {
    for (std::string& tag : *sidecar.mutable_tags()) tag = known.text(tag);
    schema::ConsulProxy& proxy = *sidecar.mutable_proxy();
    fill_in_texts(known, {proxy.mutable_local_service_address()});
    for (auto& pair : *proxy.mutable_config()) known.apply(*pair.mutable_value());
    for (auto& path : *proxy.mutable_expose()->mutable_paths())
        fill_in_texts(known,
                      {path.mutable_path(), path.mutable_protocol(), path.mutable_listener_port()});
    for (auto& one : *proxy.mutable_upstreams()) {
        fill_in_texts(known,
                      {one.mutable_destination_name(), one.mutable_datacenter(),
                       one.mutable_local_bind_address(), one.mutable_local_bind_socket_path()});
        for (auto& pair : *one.mutable_config()) known.apply(*pair.mutable_value());
    }
}

void fill_in_service(const Interpolation& known, schema::Service& service) {
    fill_in_texts(known, {service.mutable_name(), service.mutable_port_label(),
                          service.mutable_address(), service.mutable_task_name()});
    for (std::string& tag : *service.mutable_tags()) tag = known.text(tag);
    if (service.connect().has_sidecar_service())
        fill_in_sidecar(known, *service.mutable_connect()->mutable_sidecar_service());
    for (auto* const pairs : {service.mutable_meta(), service.mutable_tagged_addresses()}) {
        for (auto& pair : *pairs) fill_in_texts(known, {pair.mutable_key(), pair.mutable_value()});
    }
}

void fill_in_check(const Interpolation& known, schema::ServiceCheck& check) {
    fill_in_texts(known, {check.mutable_name(), check.mutable_command(), check.mutable_path(),
                          check.mutable_port_label(), check.mutable_method(), check.mutable_body(),
                          check.mutable_notes(), check.mutable_tls_server_name(),
                          check.mutable_grpc_service(), check.mutable_task_name()});
    for (std::string& argument : *check.mutable_args()) argument = known.text(argument);
    for (auto& header : *check.mutable_header()) {
        for (std::string& value : *header.mutable_value()) value = known.text(value);
    }
}

std::string check_id(const CheckTarget& target) {
    const schema::Hash128 hash = schema::hash128(target.instance_id + '\0' + target.address + '\0' +
                                                 std::to_string(target.port) + '\0' + target.task +
                                                 '\0' + target.consul_cluster.value_or("") + '\0' +
                                                 schema::canonical_bytes(target.check));
    return hex_digits(hash.high, 16) + hex_digits(hash.low, 16);
}

class ServicePlanner {
public:
    ServicePlanner(const Config& config, const Assignment& assignment, const std::string& owner,
                   const schema::DriverNetwork* network, const VariablesPtr& variables)
        : config_{config},
          assignment_{assignment},
          task_{owner.empty() ? nullptr : assignment.task(owner)},
          networks_{*config.node, *assignment.allocation(), owner, network},
          interpolation_{task_ ? task_environment(config, assignment, owner).interpolation
                               : group_interpolation(config, assignment)} {
        if (variables) interpolation_.add_environment(*variables);
    }

    [[nodiscard]] Result<ServiceInstance> instance_of(const schema::Service& written) const {
        ServiceInstance made{{}, networks_.task, written};
        schema::Service& service = made.service;
        service.clear_checks();
        if (networks_.allocation.deployment_status().canary()) {
            if (!service.canary_tags().empty()) *service.mutable_tags() = service.canary_tags();
            if (!service.canary_meta().empty()) *service.mutable_meta() = service.canary_meta();
        }
        const std::size_t written_bytes = service.ByteSizeLong();
        fill_in_service(interpolation_, service);
        if (service.ByteSizeLong() > written_bytes + service_growth_bytes_max) {
            return fail(Errc::invalid_argument,
                        "the values of its ${...} come to more than 256 KiB; name shorter ones");
        }
        made.id = schema::instance_id_prefix(assignment_.id()) +
                  (task_ ? made.owner : "group-" + assignment_.group().name()) + "-" +
                  service.name() + "-" + service.port_label();
        const bool is_named = !service.address().empty();
        auto endpoint = find_endpoint(networks_, is_named ? "host" : service.address_mode(),
                                      service.port_label());
        if (!endpoint) return tl::unexpected{endpoint.error()};
        made.address = is_named ? service.address() : endpoint->address;
        made.port = endpoint->port;
        if (service.provider() != "nomad") choose_consul(made);
        if (!task_) join_mesh(written, made);
        for (const schema::ServiceCheck& check : written.checks()) {
            // Only a sidecar proxy can reach an exposed check.
            if (!config_.runs_checks || (check.expose() && !made.mesh_allocation)) continue;
            auto target = target_of(made, check);
            if (!target) return tl::unexpected{target.error()};
            made.checks.push_back(std::make_shared<const CheckTarget>(std::move(*target)));
        }
        if (interpolation_.is_exhausted())
            return fail(Errc::invalid_argument, Interpolation::exhausted_text);
        add_sidecar_check(made);
        return made;
    }

private:
    void join_mesh(const schema::Service& written, ServiceInstance& made) const {
        const schema::Task* const task = schema::mesh_task_of(assignment_.group(), written);
        if (task == nullptr) return;
        made.mesh_allocation = assignment_.allocation();
        if (schema::mesh_service_of(assignment_.group(), *task) == &written)
            made.mesh_task = task->name();
        made.mesh_port = written.connect().has_gateway() ? schema::mesh_name(written) + "-lan"
                                                         : schema::sidecar_port_label(written);
        // A number is a port inside the network, which the node's address does not have.
        if (schema::port_number(made.service.port_label()) != 0 &&
            !written.address_mode().starts_with("alloc"))
            made.address = made.service.address();
    }

    // Consul's other check of a sidecar only mirrors the service's own checks. It is left out,
    // because it would count those that have `on_update = "ignore"`.
    void add_sidecar_check(ServiceInstance& made) const {
        const schema::ConsulConnect& block = made.service.connect();
        if (!config_.runs_checks || made.mesh_task.empty() || !block.has_sidecar_service() ||
            block.sidecar_service().disable_default_tcp_check())
            return;
        schema::ServiceCheck check;
        check.set_name(sidecar_check_name);
        check.set_type("tcp");
        check.set_interval(sidecar_check_interval.count());
        check.set_timeout(sidecar_check_interval.count());
        CheckTarget target = unaddressed_target(made, check);
        target.task.clear();  // the service's task says nothing about its proxy
        target.is_of_sidecar = true;
        if (const schema::PortMapping* const port = networks_.group_ports.find(made.mesh_port)) {
            target.address = port->host_ip();
            target.port = port->value();
        }
        target.id = check_id(target);
        made.checks.push_back(std::make_shared<const CheckTarget>(std::move(target)));
    }

    void choose_consul(ServiceInstance& made) const {
        const schema::TaskGroup& group = assignment_.group();
        made.service.set_cluster(schema::consul_cluster_of(made.service, group, task_.get()));
        std::string space = task_ ? task_->consul().namespace_() : "";
        if (space.empty()) space = group.consul().namespace_();
        if (space.empty()) space = assignment_.job()->head().consul_namespace();
        if (!space.empty()) made.service.set_namespace_(space);
        const std::string attribute = schema::cluster_attribute("consul", made.service.cluster());
        made.is_in_consul = schema::value_of_key(config_.node->attributes(), attribute).has_value();
    }

    [[nodiscard]] CheckTarget unaddressed_target(const ServiceInstance& instance,
                                                 const schema::ServiceCheck& written) const {
        const schema::Service& service = instance.service;
        CheckTarget target{assignment_.id(),
                           {},
                           instance.id,
                           service.name(),
                           networks_.allocation.name(),
                           instance.owner,
                           service.task_name(),
                           written};
        if (instance.is_in_consul) target.consul_cluster = service.cluster();
        return target;
    }

    [[nodiscard]] Result<CheckTarget> target_of(const ServiceInstance& instance,
                                                const schema::ServiceCheck& written) const {
        const schema::Service& service = instance.service;
        CheckTarget target = unaddressed_target(instance, written);
        schema::ServiceCheck& check = target.check;
        fill_in_check(interpolation_, check);
        if (!check.task_name().empty()) target.task = check.task_name();
        if (check.type() != "script") {
            const std::string& label =
                check.port_label().empty() ? service.port_label() : check.port_label();
            const auto endpoint = find_endpoint(networks_, check.address_mode(), label);
            if (!endpoint) {
                return fail(endpoint.error().code,
                            "check " + quoted(check.name()) + ": " + endpoint.error().message);
            }
            const bool is_named = check.address_mode().empty() && !service.address().empty();
            target.address = is_named ? service.address() : endpoint->address;
            target.port = endpoint->port;
        }
        target.id = check_id(target);
        return target;
    }

    const Config& config_;
    const Assignment& assignment_;
    TaskPtr task_;
    Networks networks_;
    Interpolation interpolation_;
};

}  // namespace

ServicePlan plan_services(const Config& config, const Assignment& assignment,
                          const std::string& owner, const schema::DriverNetwork* network,
                          const VariablesPtr& variables) {
    const auto& services =
        owner.empty() ? assignment.group().services() : assignment.task(owner)->services();
    ServicePlan plan;
    if (services.empty()) return plan;
    const ServicePlanner planner{config, assignment, owner, network, variables};
    for (const schema::Service& service : services) {
        if (auto made = planner.instance_of(service)) {
            plan.instances.push_back(std::make_shared<const ServiceInstance>(std::move(*made)));
        } else {
            plan.problems.push_back(
                {"Service " + quoted(service.name()) +
                     " is not registered: " + made.error().message,
                 !service.has_connect() ||
                     schema::mesh_task_of(assignment.group(), service) != nullptr});
        }
    }
    return plan;
}

}  // namespace drover::client
