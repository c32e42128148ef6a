#include "engine/client/task/environment.hpp"

#include <cctype>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/ranges.hpp"
#include "engine/base/strings.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/mesh.hpp"

namespace drover::client {
namespace {

using Variables = std::map<std::string, std::string>;

const schema::AllocatedTaskResources* resources_of(const schema::Allocation& allocation,
                                                   const std::string& task) {
    for (const auto& candidate : allocation.allocated_resources().tasks()) {
        if (candidate.task() == task) return &candidate;
    }
    return nullptr;
}

// The number in "job.group[3]".
std::string index_in(const std::string& name) {
    const auto open = name.rfind('[');
    if (open == std::string::npos || name.back() != ']') return "0";
    return name.substr(open + 1, name.size() - open - 2);
}

std::string address(const std::string& ip, int port) {
    const bool six = ip.find(':') != std::string::npos;
    return (six ? "[" + ip + "]" : ip) + ":" + std::to_string(port);
}

void add_allocation(Variables& variables, const Config& config, const Assignment& assignment,
                    const schema::Job& job) {
    const auto& allocation = *assignment.allocation();
    const std::string id = assignment.id().text();
    variables["NOMAD_ALLOC_ID"] = id;
    variables["NOMAD_SHORT_ALLOC_ID"] = id.substr(0, 8);
    variables["NOMAD_ALLOC_NAME"] = allocation.name();
    variables["NOMAD_ALLOC_INDEX"] = index_in(allocation.name());
    variables["NOMAD_GROUP_NAME"] = allocation.task_group();
    variables["NOMAD_JOB_ID"] = job.id();
    variables["NOMAD_JOB_NAME"] = job.name();
    if (!job.parent_id().empty()) variables["NOMAD_JOB_PARENT_ID"] = job.parent_id();
    variables["NOMAD_NAMESPACE"] = allocation.namespace_();
    variables["NOMAD_REGION"] = config.region;
    variables["NOMAD_DC"] = config.node->datacenter();
}

// No program can use a socket with a longer path. A task starts in its own directory.
std::string socket_address(const std::string& task_directory, const std::string& path) {
    constexpr std::size_t socket_path_bytes_max = 107;
    const bool fits = task_directory.size() + path.size() <= socket_path_bytes_max;
    return "unix://" + (fits ? task_directory : "/proc/self/cwd") + path;
}

void add_identity(Variables& variables, const Config& config, const Assignment& assignment,
                  const schema::Job& job, const std::string& task) {
    add_allocation(variables, config, assignment, job);
    variables["NOMAD_TASK_NAME"] = task;
    if (!config.node->cgroup_parent().empty()) {
        variables["NOMAD_PARENT_CGROUP"] = config.node->cgroup_parent();
    }
    if (config.own_root_drivers.contains(assignment.task(task)->driver())) {
        variables["NOMAD_ALLOC_DIR"] = "/alloc";
        variables["NOMAD_TASK_DIR"] = "/local";
        variables["NOMAD_SECRETS_DIR"] = "/secrets";
        variables["NOMAD_UNIX_ADDR"] = "unix:///secrets/api.sock";
        return;
    }
    const std::string root = config.alloc_dir + "/" + assignment.id().text();
    variables["NOMAD_ALLOC_DIR"] = root + "/alloc";
    variables["NOMAD_TASK_DIR"] = root + "/" + task + "/local";
    variables["NOMAD_SECRETS_DIR"] = root + "/" + task + "/secrets";
    variables["NOMAD_UNIX_ADDR"] = socket_address(root + "/" + task, "/secrets/api.sock");
}

std::string csi_endpoint(const Config& config, const Uuid& allocation, const schema::Task& task) {
    if (config.own_root_drivers.contains(task.driver()))
        return "unix://" + task.csi_plugin_config().mount_dir() + csi_socket_name;
    return socket_address(csi_socket_directory(config.alloc_dir, allocation, task.name(), false),
                          csi_socket_name);
}

void add_limits(Variables& variables, const Assignment& assignment, const std::string& name) {
    std::int64_t cpu = 0, memory = 0, memory_max = 0;
    if (const auto* granted = resources_of(*assignment.allocation(), name)) {
        cpu = granted->cpu().cpu_shares();
        memory = granted->memory().memory_mb();
        memory_max = granted->memory().memory_max_mb();
        const auto& cores = granted->cpu().reserved_cores();
        if (!cores.empty()) {
            variables["NOMAD_CPU_CORES"] =
                ranges_text({cores.data(), static_cast<std::size_t>(cores.size())});
        }
    } else {
        const auto task = assignment.task(name);
        cpu = task->resources().cpu();
        memory = task->resources().memory_mb();
        memory_max = task->resources().memory_max_mb();
    }
    if (cpu != 0) variables["NOMAD_CPU_LIMIT"] = std::to_string(cpu);
    if (memory != 0) variables["NOMAD_MEMORY_LIMIT"] = std::to_string(memory);
    if (memory_max != 0) variables["NOMAD_MEMORY_MAX_LIMIT"] = std::to_string(memory_max);
}

// Job, group and task, the closer one winning; each key also in capitals.
// Their values see what `known` knows, and it knows them afterwards.
Variables add_meta(Interpolation& known, const Assignment& assignment, const schema::Job& job,
                   const schema::Task* task) {
    Variables meta;
    for (const auto& pair : job.meta()) meta[pair.key()] = pair.value();
    for (const auto& pair : assignment.group().meta()) meta[pair.key()] = pair.value();
    if (task != nullptr) {
        for (const auto& pair : task->meta()) meta[pair.key()] = pair.value();
    }
    for (auto& [key, value] : meta) value = known.text(value);
    Variables variables;
    for (const auto& [key, value] : meta) variables["NOMAD_META_" + ascii_upper(key)] = value;
    for (const auto& [key, value] : meta) variables["NOMAD_META_" + key] = value;
    known.add_environment(variables);
    return variables;
}

// The address is one at which others reach the task, the port the one on which it listens.
void add_port(Variables& variables, const std::string& label, const std::string& ip, int host_port,
              int inner_port) {
    variables["NOMAD_IP_" + label] = ip;
    variables[(ip.find(':') == std::string::npos ? "NOMAD_IPv4_" : "NOMAD_IPv6_") + label] = ip;
    variables["NOMAD_PORT_" + label] = std::to_string(inner_port > 0 ? inner_port : host_port);
    variables["NOMAD_ADDR_" + label] = address(ip, host_port);
    variables["NOMAD_HOST_IP_" + label] = ip;
    variables["NOMAD_HOST_PORT_" + label] = std::to_string(host_port);
    variables["NOMAD_HOST_ADDR_" + label] = address(ip, host_port);
}

// Ports of the group, seen from inside: by the allocation's own address where it has one.
void add_group_ports(Variables& variables, const schema::Allocation& allocation) {
    for (const auto& port : allocation.allocated_resources().shared().ports()) {
        add_port(variables, port.label(), port.host_ip(), port.value(), port.to());
        const bool own = allocation.has_network_status() &&
                         !allocation.network_status().address().empty();
        const std::string ip = own ? allocation.network_status().address() : port.host_ip();
        const int inner = port.to() > 0 ? port.to() : port.value();
        variables["NOMAD_ALLOC_IP_" + port.label()] = ip;
        variables["NOMAD_ALLOC_PORT_" + port.label()] = std::to_string(inner);
        variables["NOMAD_ALLOC_ADDR_" + port.label()] = address(ip, inner);
        if (!own) continue;
        variables["NOMAD_ALLOC_INTERFACE_" + port.label()] =
            allocation.network_status().interface_name();
    }
}

Variables upstream_variables(const schema::TaskGroup& group, const Interpolation& known) {
    Variables variables;
    for (const schema::Service& service : group.services()) {
        const auto& upstreams = service.connect().sidecar_service().proxy().upstreams();
        if (upstreams.empty() || schema::mesh_task_of(group, service) == nullptr) continue;
        for (const auto& one : upstreams) {
            // Each copy of the name draws on the budget.
            const auto set = [&](const char* prefix, std::string value) {
                variables[prefix + known.text(one.destination_name())] = std::move(value);
            };
            set("NOMAD_UPSTREAM_IP_", "127.0.0.1");
            set("NOMAD_UPSTREAM_PORT_", std::to_string(one.local_bind_port()));
            set("NOMAD_UPSTREAM_ADDR_", address("127.0.0.1", one.local_bind_port()));
        }
    }
    return variables;
}

void add_task_ports(Variables& variables, const schema::Allocation& allocation,
                    const std::string& task) {
    for (const auto& other : allocation.allocated_resources().tasks()) {
        for (const auto& network : other.networks()) {
            std::vector<schema::Port> ports{network.reserved_ports().begin(),
                                            network.reserved_ports().end()};
            ports.insert(ports.end(), network.dynamic_ports().begin(),
                         network.dynamic_ports().end());
            for (const auto& port : ports) {
                const std::string label = other.task() + "_" + port.label();
                variables["NOMAD_IP_" + label] = network.ip();
                variables["NOMAD_PORT_" + label] = std::to_string(port.value());
                variables["NOMAD_ADDR_" + label] = address(network.ip(), port.value());
                if (other.task() != task) continue;
                add_port(variables, port.label(), network.ip(), port.value(), port.to());
            }
        }
    }
}

}  // namespace

Interpolation group_interpolation(const Config& config, const Assignment& assignment) {
    Variables variables;
    const schema::Job job = assignment.job()->head();
    add_allocation(variables, config, assignment, job);
    add_group_ports(variables, *assignment.allocation());
    variables["NOMAD_ALLOC_DIR"] = config.alloc_dir + "/" + assignment.id().text();
    Interpolation known{*config.node, config.region};
    known.add_environment(variables);
    add_meta(known, assignment, job, nullptr);
    return known;
}

TaskEnvironment task_environment(const Config& config, const Assignment& assignment,
                                 const std::string& name) {
    const auto task = assignment.task(name);
    Variables variables;
    const schema::Job job = assignment.job()->head();
    add_identity(variables, config, assignment, job, name);
    add_limits(variables, assignment, name);
    if (task->has_csi_plugin_config() && !config.csi_dir.empty())
        variables["CSI_ENDPOINT"] = csi_endpoint(config, assignment.id(), *task);
    add_group_ports(variables, *assignment.allocation());
    add_task_ports(variables, *assignment.allocation(), name);

    Interpolation interpolation{*config.node, config.region, assignment.group().tasks_size()};
    interpolation.add_environment(variables);
    // Meta comes before the host's variables: the caller of a dispatch must not read those.
    variables.merge(add_meta(interpolation, assignment, job, task.get()));
    Variables upstreams = upstream_variables(assignment.group(), interpolation);
    for (const auto& [key, value] : upstreams) {
        variables[key] = value;
        interpolation.add_environment({{variable_name(key), value}});
    }
    if (config.host_environment_drivers.contains(task->driver())) {
        Variables inherited{config.host_environment.begin(), config.host_environment.end()};
        std::erase_if(inherited, [&](const auto& one) { return variables.contains(one.first); });
        interpolation.add_environment(inherited);
        variables.merge(inherited);
    }
    // The job's own variables see all of the above but not each other, and win over them.
    Variables own;
    for (const auto& pair : task->env()) own[pair.key()] = interpolation.text(pair.value());
    for (auto& [key, value] : own) variables[key] = std::move(value);

    Variables cleaned;
    for (auto& [key, value] : variables)
        cleaned.insert_or_assign(cleaned.end(), variable_name(key), std::move(value));
    std::erase_if(upstreams, [](const auto& one) {
        return one.first.find_first_of(std::string_view{"=\0", 2}) != std::string::npos;
    });
    cleaned.merge(upstreams);  // these also keep their dashes
    interpolation.add_environment(cleaned);
    return {std::move(cleaned), std::move(interpolation)};
}

std::size_t memory_in_host(const TaskEnvironment& environment) {
    // The host keeps several copies of each variable, however short it is.
    constexpr std::size_t bytes_per_variable = 256;
    std::size_t bytes = 0;
    for (const auto& [name, value] : environment.variables)
        bytes += bytes_per_variable + name.size() + value.size();
    return bytes;
}

}  // namespace drover::client
