#include "engine/scheduler/feasible/group_shape.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/scheduler/feasible/text.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::scheduler {
namespace {

constexpr std::int64_t default_weight = 50;
constexpr std::int64_t default_cpu_mhz = 100;
constexpr std::int64_t default_memory_mb = 300;
constexpr std::int64_t default_disk_mb = 300;
constexpr const char* missing_cores = "missing reservable cores";

bool is_true_or_unreadable(const std::string& text) {
    return !is_one_of(text, {"false", "False", "FALSE", "f", "F", "0"});
}

void add_distinct_property(GroupShape& shape, const schema::Constraint& constraint, Scope scope) {
    DistinctProperty property{constraint.l_target(), 1, scope};
    const auto allowed = parse_number<std::int64_t>(constraint.r_target());
    if (allowed && *allowed > 0) property.allowed = *allowed;
    shape.distinct_properties.push_back(std::move(property));
}

template <class Constraints>
void add_constraints(GroupShape& shape, const Constraints& constraints, Scope scope) {
    for (const schema::Constraint& constraint : constraints) {
        if (constraint.operand() == "distinct_hosts") {
            if (!is_true_or_unreadable(constraint.r_target())) continue;
            (scope == Scope::job ? shape.distinct_hosts_in_job : shape.distinct_hosts_in_group) =
                true;
        } else if (constraint.operand() == "distinct_property") {
            add_distinct_property(shape, constraint, scope);
        } else {
            Condition condition{constraint.l_target(), constraint.operand(), constraint.r_target()};
            auto& list = condition.escapes() ? shape.escaped : shape.conditions;
            list.push_back(std::move(condition));
        }
    }
}

template <class Affinities>
void add_affinities(GroupShape& shape, const Affinities& affinities) {
    for (const schema::Affinity& affinity : affinities) {
        shape.affinities.push_back(
            {Condition{affinity.l_target(), affinity.operand(), affinity.r_target()},
             affinity.has_weight() ? affinity.weight() : default_weight});
    }
}

// The first rule for an attribute holds: a job's spread replaces its group's on the same one.
template <class Spreads>
void add_spreads(GroupShape& shape, const Spreads& spreads) {
    for (const schema::Spread& spread : spreads) {
        const bool known =
            std::any_of(shape.spreads.begin(), shape.spreads.end(),
                        [&](const SpreadRule& rule) { return rule.target == spread.attribute(); });
        if (known) continue;
        SpreadRule rule{
            spread.attribute(), spread.has_weight() ? spread.weight() : default_weight, {}};
        for (const auto& target : spread.spread_target()) {
            rule.targets.push_back({target.value(), target.percent()});
        }
        shape.spreads.push_back(std::move(rule));
    }
}

void add_network(GroupShape& shape, const schema::NetworkResource& network) {
    shape.ports.mutable_reserved_ports()->MergeFrom(network.reserved_ports());
    shape.ports.mutable_dynamic_ports()->MergeFrom(network.dynamic_ports());
    ++shape.network_count;
    for (const auto* ports : {&network.reserved_ports(), &network.dynamic_ports()}) {
        for (const auto& port : *ports) {
            shape.names_networks |= port.host_network().starts_with("${");
            shape.names_unique_networks |= escapes_class(port.host_network());
        }
    }
}

void add_task(GroupShape& shape, const schema::Task& task, const PlanInputs& inputs) {
    const auto& asked = task.resources();
    auto& given = *shape.resources.add_tasks();
    given.set_task(task.name());
    // A task with cores has their share, which is known once they are.
    const std::int64_t cpu = asked.has_cpu() ? asked.cpu() : default_cpu_mhz;
    given.mutable_cpu()->set_cpu_shares(asked.cores() > 0 ? 0 : cpu);
    const std::int64_t memory = asked.has_memory_mb() ? asked.memory_mb() : default_memory_mb;
    given.mutable_memory()->set_memory_mb(memory + asked.secrets_mb());
    if (inputs.memory_oversubscription && asked.memory_max_mb() != 0) {
        given.mutable_memory()->set_memory_max_mb(asked.memory_max_mb());
    }
    *given.mutable_networks() = asked.networks();
    for (const auto& network : asked.networks()) add_network(shape, network);

    auto& lifecycle = *shape.resources.add_task_lifecycles();
    lifecycle.set_key(task.name());
    if (task.has_lifecycle()) {
        lifecycle.mutable_value()->set_hook(task.lifecycle().hook());
        lifecycle.mutable_value()->set_sidecar(task.lifecycle().sidecar());
    }
}

void add_resources(GroupShape& shape, const PlanInputs& inputs) {
    const auto& group = *shape.group;
    const bool sized = group.has_ephemeral_disk() && group.ephemeral_disk().has_size_mb();
    shape.resources.mutable_shared()->set_disk_mb(sized ? group.ephemeral_disk().size_mb()
                                                        : default_disk_mb);
    *shape.resources.mutable_shared()->mutable_networks() = group.networks();
    for (const auto& network : group.networks()) add_network(shape, network);
    for (const auto& task : group.tasks()) add_task(shape, task, inputs);
    shape.units = {device_requests(group), core_requests(group)};
    shape.device_weight = device_weight(shape.units.devices);
    shape.cores_are_given = inputs.cores;
    // Kept sorted by task, as every list that stands for a map.
    std::sort(shape.resources.mutable_tasks()->begin(), shape.resources.mutable_tasks()->end(),
              [](const auto& a, const auto& b) { return a.task() < b.task(); });
    std::sort(shape.resources.mutable_task_lifecycles()->begin(),
              shape.resources.mutable_task_lifecycles()->end(),
              [](const auto& a, const auto& b) { return a.key() < b.key(); });

    shape.ask = state::usage_of(shape.resources);
    shape.ask.allocations = 1;
}

bool has_driver(const schema::Node& node, const std::string& name) {
    for (const auto& driver : node.drivers()) {
        if (driver.name() == name) return driver.detected() && driver.healthy();
    }
    return is_one_of(schema::attribute_of(node, "driver." + name),
                     {"1", "true", "t", "T", "TRUE", "True"});
}

bool has_network_mode(const schema::NodeResources& resources, const std::string& mode) {
    // Every node is a host; asking for no network at all asks for nothing.
    if (mode.empty() || mode == "host" || mode == "none") return true;
    const auto same = [&](const auto& network) { return network.mode() == mode; };
    return std::any_of(resources.networks().begin(), resources.networks().end(), same) ||
           std::any_of(resources.node_networks().begin(), resources.node_networks().end(), same);
}

bool has_host_network(const schema::NodeResources& resources, const std::string& alias) {
    if (alias.empty() || alias == "default") return true;
    for (const auto& network : resources.node_networks()) {
        for (const auto& address : network.addresses()) {
            if (address.alias() == alias) return true;
        }
    }
    return false;
}

// Of the ports whose host network a class can tell, or of the others.
std::string port_objection(const GroupShape& shape, const schema::Node& node, bool unique) {
    for (const auto* ports : {&shape.ports.reserved_ports(), &shape.ports.dynamic_ports()}) {
        for (const auto& port : *ports) {
            if (escapes_class(port.host_network()) != unique) continue;
            const auto name = resolve_target(port.host_network(), node);
            const bool known = name && (port.host_network().empty() || !name->empty());
            if (known && has_host_network(node.node_resources(), *name)) continue;
            return "missing host network \"" + port.host_network() + "\" for port \"" +
                   port.label() + "\"";
        }
    }
    return {};
}

std::string network_objection(const GroupShape& shape, const schema::Node& node) {
    if (shape.group->networks_size() > 0 &&
        !has_network_mode(node.node_resources(), shape.group->networks(0).mode())) {
        return "missing network";
    }
    return port_objection(shape, node, false);
}

std::string volume_objection(const GroupShape& shape, const schema::Node& node) {
    for (const auto& request : shape.group->volumes()) {
        if (request.type() == "csi") continue;
        const std::string source =
            request.source() + (request.per_alloc() ? shape.volume_suffix : "");
        if (shape.dynamic_volumes.covers(request.name())) continue;
        if (!has_static_volume(node, request, source)) return missing_host_volumes;
    }
    return {};
}

// client.nomad_service_discovery = false.
bool lacks_discovery(const schema::TaskGroup& group, const schema::Node& node) {
    return schema::has_native_services(group) &&
           schema::attribute_of(node, "nomad.service_discovery") == "false";
}

std::string task_objection(const GroupShape& shape, const schema::Node& node) {
    for (const auto& driver : shape.drivers) {
        if (!has_driver(node, driver)) return "missing drivers";
    }
    for (const auto& task : shape.group->tasks()) {
        if (!task.user().empty() && schema::attribute_of(node, "kernel.name") == "windows")
            return "no task user on Windows";
        for (const auto& secret : task.secrets()) {
            if (!schema::value_of_key(node.attributes(),
                                      "plugins.secrets." + secret.provider() + ".version")) {
                return "missing secrets provider " + secret.provider();
            }
        }
    }
    if (lacks_discovery(*shape.group, node)) return "${attr.nomad.service_discovery} = true";
    return shape.asks_cores() && !shape.cores_are_given ? missing_cores : "";
}

// As if nobody else were there.
std::string unit_objection(const GroupShape& shape, const schema::Node& node) {
    if (!shape.asks_units()) return {};
    const NodeUnits units{node};
    constexpr auto unlimited = std::numeric_limits<std::int64_t>::max();
    if (units.offer(shape.units, unlimited)) return {};
    return units.missing(shape.units) == "cores" ? missing_cores : "missing devices";
}

std::string first_failing(const std::vector<Condition>& conditions, const schema::Node& node) {
    for (const auto& condition : conditions) {
        if (!condition.holds(node)) return condition.text();
    }
    return {};
}

}  // namespace

std::string volume_suffix_of(const schema::TaskGroup& group, std::string_view allocation) {
    const auto& volumes = group.volumes();
    const bool own = std::any_of(volumes.begin(), volumes.end(), [](const auto& one) {
        return one.per_alloc() || one.sticky() ||
               (one.type() == "csi" && schema::shares_one_node(one.access_mode()));
    });
    const auto open = allocation.rfind('[');
    return own && open != std::string_view::npos ? std::string{allocation.substr(open)}
                                                 : std::string{};
}

void find_volumes(GroupShape& shape, const state::StateView& view, std::string_view allocation) {
    shape.volume_suffix = volume_suffix_of(*shape.group, allocation);
    shape.dynamic_volumes = {view, *shape.job, *shape.group, shape.volume_suffix};
}

state::Usage ask_of(const schema::TaskGroup& group) {
    GroupShape shape;
    shape.group = &group;
    add_resources(shape, {});
    return shape.ask;
}

GroupShape shape_of(const state::JobPtr& job, const schema::TaskGroup& group,
                    const PlanInputs& inputs) {
    GroupShape shape;
    shape.job = job;
    shape.group = &group;
    shape.name = group.name();
    shape.count = group.has_count() ? group.count() : 1;
    add_constraints(shape, job->constraints(), Scope::job);
    add_constraints(shape, group.constraints(), Scope::group);
    add_affinities(shape, job->affinities());
    add_affinities(shape, group.affinities());
    add_spreads(shape, job->spreads());
    add_spreads(shape, group.spreads());
    std::set<std::string> drivers;
    for (const auto& task : group.tasks()) {
        add_constraints(shape, task.constraints(), Scope::group);
        add_affinities(shape, task.affinities());
        drivers.insert(task.driver());
    }
    shape.drivers.assign(drivers.begin(), drivers.end());
    add_resources(shape, inputs);
    return shape;
}

std::string class_objection(const GroupShape& shape, const schema::Node& node) {
    auto objection = first_failing(shape.conditions, node);
    if (objection.empty()) objection = task_objection(shape, node);
    if (objection.empty()) objection = network_objection(shape, node);
    if (objection.empty()) objection = volume_objection(shape, node);
    return objection;
}

// A class cannot answer for devices and cores: which of them there are, and how they are, is unique
// to each node.
std::string node_objection(const GroupShape& shape, const schema::Node& node) {
    auto objection = first_failing(shape.escaped, node);
    if (objection.empty() && shape.names_unique_networks) {
        objection = port_objection(shape, node, true);
    }
    return objection.empty() ? unit_objection(shape, node) : objection;
}

schema::NetworkResource resolved_ports(const GroupShape& shape, const schema::Node& node) {
    schema::NetworkResource ports = shape.ports;
    for (auto* list : {ports.mutable_reserved_ports(), ports.mutable_dynamic_ports()}) {
        for (auto& port : *list) {
            port.set_host_network(resolve_target(port.host_network(), node).value_or(""));
        }
    }
    return ports;
}

bool in_pool(const schema::Job& job, const schema::Node& node) {
    const std::string pool = job.node_pool().empty() ? "default" : job.node_pool();
    const std::string node_pool = node.node_pool().empty() ? "default" : node.node_pool();
    return pool == "all" || pool == node_pool;
}

bool in_reach(const schema::Job& job, const schema::Node& node) {
    if (!in_pool(job, node)) return false;
    if (job.datacenters().empty()) return true;
    return std::any_of(job.datacenters().begin(), job.datacenters().end(),
                       [&](const auto& glob) { return glob_matches(glob, node.datacenter()); });
}

Score affinity_of(const GroupShape& shape, const schema::Node& node) {
    std::int64_t matching = 0, total = 0;
    for (const auto& affinity : shape.affinities) {
        total += std::abs(affinity.weight);
        if (affinity.condition.holds(node)) matching += affinity.weight;
    }
    return ratio(matching, total);
}

schema::AllocatedResources with_ports(const GroupShape& shape,
                                      const std::vector<schema::PortMapping>& offer) {
    schema::AllocatedResources resources = shape.resources;
    if (offer.empty()) return resources;
    std::size_t fixed = 0;
    auto dynamic = static_cast<std::size_t>(shape.ports.reserved_ports_size());
    // In the order in which add_network saw them: the group's, then each task's.
    const auto fill = [&](schema::NetworkResource& network, bool of_group) {
        const auto take = [&](schema::Port& port, const schema::PortMapping& mapping) {
            port.set_value(mapping.value());
            port.set_to(mapping.to());
            network.set_ip(mapping.host_ip());
            if (of_group) *resources.mutable_shared()->add_ports() = mapping;
        };
        for (auto& port : *network.mutable_reserved_ports()) take(port, offer[fixed++]);
        for (auto& port : *network.mutable_dynamic_ports()) take(port, offer[dynamic++]);
    };
    for (auto& network : *resources.mutable_shared()->mutable_networks()) fill(network, true);
    for (const auto& task : shape.group->tasks()) {
        if (task.resources().networks().empty()) continue;
        for (auto& given : *resources.mutable_tasks()) {
            if (given.task() != task.name()) continue;
            for (auto& network : *given.mutable_networks()) fill(network, false);
        }
    }
    return resources;
}

}  // namespace drover::scheduler
