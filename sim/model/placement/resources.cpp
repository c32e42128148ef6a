#include "sim/model/placement/resources.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "engine/schema/network.pb.h"
#include "sim/model/placement/conditions.hpp"

namespace drover::sim::model {
namespace {

// Prestart tasks, main tasks and poststop tasks run one after the other.
Amounts peak_of(const schema::TaskGroup& group, const schema::Node& node) {
    Amounts peak{0, 0, group.ephemeral_disk().size_mb()};
    for (const std::string_view stage : {"prestart", "", "poststop"}) {
        Amounts sum;
        for (const schema::Task& task : group.tasks()) {
            const std::string& hook = task.lifecycle().hook();
            const bool joins_main =
                hook == "poststart" || (hook == "prestart" && task.lifecycle().sidecar());
            if (hook != stage && !(stage.empty() && joins_main)) continue;
            if (task.resources().cores() == 0) sum.cpu += task.resources().cpu();
            sum.memory += task.resources().memory_mb() + task.resources().secrets_mb();
        }
        peak.cpu = std::max(peak.cpu, sum.cpu);
        peak.memory = std::max(peak.memory, sum.memory);
    }
    const auto& cores = node.node_resources().processors().topology().cores();
    for (const schema::Task& task : group.tasks()) {
        if (!cores.empty()) peak.cpu += std::int64_t{task.resources().cores()} * speed_of(cores[0]);
    }
    return peak;
}

std::vector<schema::Port> ports_of(const schema::TaskGroup& group) {
    std::vector<schema::Port> ports;
    const auto add = [&](const auto& networks) {
        for (const schema::NetworkResource& network : networks) {
            for (const auto* list : {&network.reserved_ports(), &network.dynamic_ports()})
                ports.insert(ports.end(), list->begin(), list->end());
        }
    };
    add(group.networks());
    for (const schema::Task& task : group.tasks()) add(task.resources().networks());
    for (schema::Port& port : ports) {
        if (port.host_network().empty()) port.set_host_network("default");
    }
    return ports;
}

std::set<std::string> addresses_for(const schema::Port& port, const schema::Node& node) {
    std::set<std::string> addresses;
    for (const auto& network : node.node_resources().node_networks()) {
        for (const auto& one : network.addresses()) {
            if (one.alias() == property_of(node, port.host_network()))
                addresses.insert(one.address());
        }
    }
    return addresses;
}

bool is_dynamic(std::int32_t port, const schema::Node& node) {
    return port >= node.node_resources().min_dynamic_port() &&
           port <= node.node_resources().max_dynamic_port();
}

void need_port(Fit& fit, const Host& host, const schema::Port& port) {
    const std::set<std::string> addresses = addresses_for(port, *host.node);
    const std::string what = "port " + port.label();
    fit.need(!addresses.empty() || port.host_network() == "default", what);
    if (port.value() == 0) return;
    if (addresses.size() > 1 || is_dynamic(port.value(), *host.node) ||
        !host.node->reserved_resources().networks().reserved_host_ports().empty())
        return fit.limit(Fit::unknown, what);
    for (const Instance& other : host.live) {
        for (const schema::Port& held : ports_of(other.group())) {
            if (held.value() == port.value() && addresses_for(held, *host.node) == addresses)
                fit.limit(port.ignore_collision()   ? Fit::yes
                          : held.ignore_collision() ? Fit::unknown
                                                    : Fit::no,
                          what);
        }
    }
}

// Counts the free cores of each NUMA node.
std::map<std::uint32_t, std::int32_t> free_cores(const Host& host) {
    std::set<std::uint32_t> taken;
    for (const Instance& other : host.live) {
        for (const auto& task : other->allocated_resources().tasks())
            taken.insert(task.cpu().reserved_cores().begin(), task.cpu().reserved_cores().end());
    }
    std::map<std::uint32_t, std::int32_t> free;
    for (const schema::Core& core : host.node->node_resources().processors().topology().cores()) {
        if (is_reservable(*host.node, core) && !taken.contains(core.id())) ++free[core.node_id()];
    }
    return free;
}

bool has_adjacent_cores(const Host& host, std::int32_t count) {
    return std::ranges::any_of(free_cores(host),
                               [&](const auto& one) { return one.second >= count; });
}

// The result holds for a task whose cores depend neither on devices nor on other tasks.
bool picks_cores_alone(const schema::TaskGroup& group, const schema::Task& task) {
    return task.resources().numa().devices().empty() &&
           std::ranges::count_if(group.tasks(),
                                 [](const auto& one) { return one.resources().cores() > 0; }) == 1;
}

void need_cores(Fit& fit, const Host& host, const schema::TaskGroup& group) {
    std::int32_t asked = 0;
    for (const schema::Task& task : group.tasks()) {
        asked += task.resources().cores();
        if (task.resources().cores() == 0 || task.resources().numa().affinity() != "require")
            continue;
        fit.need(has_adjacent_cores(host, task.resources().cores()), "NUMA");
        if (!picks_cores_alone(group, task)) fit.limit(Fit::unknown, "NUMA");
    }
    if (asked == 0) return;
    for (const auto& [numa_node, count] : free_cores(host)) asked -= count;
    fit.need(asked <= 0, "cores");
}

// Returns the bytes in a text such as "16 GiB", as a text.
Property bytes_in(const std::string& size) {
    static const std::map<std::string, double> units{
        {"MB", 1e6}, {"GB", 1e9}, {"MiB", 1 << 20}, {"GiB", 1 << 30}};
    std::istringstream words{size};
    double amount = 0;
    std::string unit;
    if (!(words >> amount >> unit) || !units.contains(unit)) return std::nullopt;
    return std::to_string(amount * units.at(unit));
}

Fit::Answer compare_sizes(const schema::NodeDeviceResource& devices,
                          const schema::Constraint& constraint) {
    for (const auto& one : devices.attributes()) {
        if (constraint.l_target() != "${device.attr." + one.key() + "}" || !one.value().has_int_())
            continue;
        const Property own =
            bytes_in(std::to_string(one.value().int_()) + " " + one.value().unit());
        const Property bound = bytes_in(constraint.r_target());
        if (own && bound) return compare(own, constraint.operand(), bound);
    }
    return Fit::unknown;
}

Fit::Answer offers(const schema::NodeDeviceResource& devices,
                   const schema::RequestedDevice& asked) {
    const std::string kind = devices.vendor() + "/" + devices.type();
    if (asked.name() != devices.type() && asked.name() != kind &&
        asked.name() != kind + "/" + devices.name())
        return Fit::no;
    const std::map<std::string, std::string> properties{{"${device.vendor}", devices.vendor()},
                                                        {"${device.type}", devices.type()},
                                                        {"${device.model}", devices.name()}};
    Fit::Answer answer = Fit::yes;
    for (const schema::Constraint& one : asked.constraints()) {
        const auto property = properties.find(one.l_target());
        answer = std::min(answer, property == properties.end()
                                      ? compare_sizes(devices, one)
                                      : compare(property->second, one.operand(), one.r_target()));
    }
    return answer;
}

void need_devices(Fit& fit, const Host& host, const schema::TaskGroup& group) {
    const auto& models = host.node->node_resources().devices();
    std::int64_t needed = 0;
    for (const schema::Task& task : group.tasks()) {
        for (const schema::RequestedDevice& asked : task.resources().devices()) {
            if (models.size() != 1)
                return fit.limit(models.empty() ? Fit::no : Fit::unknown, "devices");
            fit.limit(offers(models[0], asked), "devices");
            needed += static_cast<std::int64_t>(asked.count());
        }
    }
    if (needed == 0) return;
    for (const Instance& other : host.live) {
        for (const auto& task : other->allocated_resources().tasks()) {
            for (const auto& held : task.devices()) needed += held.device_ids_size();
        }
    }
    fit.need(
        needed <= std::ranges::count(models[0].instances(), true, &schema::NodeDevice::healthy),
        "devices");
}

bool is_scattered(const schema::AllocatedTaskResources& given, const schema::Node& node) {
    std::set<std::uint32_t> numa_nodes;
    for (const schema::Core& core : node.node_resources().processors().topology().cores()) {
        if (std::ranges::count(given.cpu().reserved_cores(), core.id()) > 0)
            numa_nodes.insert(core.node_id());
    }
    return numa_nodes.size() > 1;
}

bool is_granted(const schema::Port& asked, const schema::PortMapping& given,
                const schema::Node& node) {
    const std::set<std::string> addresses = addresses_for(asked, node);
    return (asked.value() == 0 ? is_dynamic(given.value(), node)
                               : given.value() == asked.value()) &&
           given.to() == (asked.to() == -1 ? given.value() : asked.to()) &&
           (addresses.empty() || addresses.contains(given.host_ip()));
}

}  // namespace

std::int64_t speed_of(const schema::Core& core) {
    return core.base_speed() != 0 ? core.base_speed() : core.max_speed();
}

bool is_reservable(const schema::Node& node, const schema::Core& core) {
    return !core.disable() &&
           std::ranges::count(node.node_resources().cpu().reservable_cpu_cores(), core.id()) != 0 &&
           std::ranges::count(node.reserved_resources().cpu().reserved_cpu_cores(), core.id()) == 0;
}

bool knows_cpu_load(const Host& host, const schema::TaskGroup& group) {
    const auto asks_for_cores = [](const schema::TaskGroup& one) {
        return std::ranges::any_of(one.tasks(),
                                   [](const auto& task) { return task.resources().cores() > 0; });
    };
    const auto& cores = host.node->node_resources().processors().topology().cores();
    return std::ranges::adjacent_find(cores, std::not_equal_to{}, speed_of) == cores.end() ||
           (!asks_for_cores(group) &&
            std::ranges::none_of(host.live, asks_for_cores, &Instance::group));
}

Amounts capacity_of(const schema::Node& node) {
    const auto& total = node.node_resources();
    const auto& reserved = node.reserved_resources();
    return {total.cpu().cpu_shares() - static_cast<std::int64_t>(reserved.cpu().cpu_shares()),
            total.memory().memory_mb() - static_cast<std::int64_t>(reserved.memory().memory_mb()),
            total.disk().disk_mb() - static_cast<std::int64_t>(reserved.disk().disk_mb())};
}

Amounts load_with(const Host& host, const schema::TaskGroup& group) {
    Amounts load = peak_of(group, *host.node);
    for (const Instance& other : host.live) {
        const Amounts more = peak_of(other.group(), *host.node);
        load = {load.cpu + more.cpu, load.memory + more.memory, load.disk + more.disk};
    }
    return load;
}

Fit resources_fit(const Host& host, const schema::TaskGroup& group) {
    const Amounts load = load_with(host, group), capacity = capacity_of(*host.node);
    const std::int32_t limit = host.node->node_max_allocs();
    Fit fit;
    if (knows_cpu_load(host, group)) {
        fit.need(load.cpu <= capacity.cpu, "cpu");
    } else {
        fit.limit(Fit::unknown, "cores of several speeds");
    }
    fit.need(load.memory <= capacity.memory, "memory");
    fit.need(load.disk <= capacity.disk, "disk");
    fit.need(limit == 0 || std::ssize(host.live) < limit, "node_max_allocs");
    for (const schema::Port& port : ports_of(group)) need_port(fit, host, port);
    need_cores(fit, host, group);
    need_devices(fit, host, group);
    return fit;
}

std::string wrong_grant(const Host& host, const Instance& placed, bool oversubscribes) {
    const schema::TaskGroup& group = placed.group();
    const schema::AllocatedResources& all = placed->allocated_resources();
    if (all.shared().disk_mb() != group.ephemeral_disk().size_mb()) return "disk";
    for (const schema::Task& task : group.tasks()) {
        const auto given =
            std::ranges::find(all.tasks(), task.name(), &schema::AllocatedTaskResources::task);
        const schema::Resources& asked = task.resources();
        if (given == all.tasks().end()) return "task " + task.name();
        if (given->cpu().reserved_cores_size() != asked.cores() || given->cpu().cpu_shares() <= 0)
            return "cores";
        if (given->devices_size() != asked.devices_size()) return "devices";
        if (asked.cores() == 0 && given->cpu().cpu_shares() != asked.cpu()) return "cpu";
        if (given->memory().memory_mb() != asked.memory_mb() + asked.secrets_mb()) return "memory";
        if (given->memory().memory_max_mb() != (oversubscribes ? asked.memory_max_mb() : 0))
            return "memory_max";
        if (asked.numa().affinity() == "prefer" && picks_cores_alone(group, task) &&
            has_adjacent_cores(host, asked.cores()) && is_scattered(*given, *host.node))
            return "numa";
    }
    const std::vector<schema::Port> ports = ports_of(group);
    for (const schema::PortMapping& given : all.shared().ports()) {
        const auto asked = std::ranges::find(ports, given.label(), &schema::Port::label);
        if (asked == ports.end() || !is_granted(*asked, given, *host.node))
            return "port " + given.label();
        const auto is_same = [&](const schema::Port& port) {
            return port.label() == given.label() && port.value() == given.value() &&
                   port.to() == given.to();
        };
        const auto lists_it = [&](const schema::NetworkResource& network) {
            return !network.ip().empty() &&
                   (std::ranges::any_of(network.reserved_ports(), is_same) ||
                    std::ranges::any_of(network.dynamic_ports(), is_same));
        };
        if (std::ranges::none_of(all.shared().networks(), lists_it))
            return "network for port " + given.label();
    }
    return {};
}

}  // namespace drover::sim::model
