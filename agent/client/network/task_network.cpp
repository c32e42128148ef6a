#include "agent/client/network/task_network.hpp"

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/objects/mesh.hpp"

namespace drover::agent {
namespace {

// Calls `on_port` for each port that is allocated to the group, with its number inside the
// namespace.
template <class OnPort>
void each_port(const schema::Allocation& allocation, OnPort on_port) {
    for (const auto& port : allocation.allocated_resources().shared().ports())
        on_port(port, port.to() > 0 ? port.to() : port.value());
}

// Adds the task's own ports, which legacy job files request in the task's `resources` block.
void add_own_ports(const client::StartTask& effect, std::vector<drivers::TaskPort>& ports) {
    for (const auto& task : effect.allocation->allocated_resources().tasks()) {
        if (task.task() != effect.key.task) continue;
        for (const auto& network : task.networks()) {
            for (const auto* list : {&network.reserved_ports(), &network.dynamic_ports()}) {
                for (const auto& port : *list) {
                    ports.push_back({port.label(), network.ip(), port.value(), port.to(), true});
                }
            }
        }
    }
}

network::Dns to_dns(const schema::DNSConfig& dns) {
    return {{dns.servers().begin(), dns.servers().end()},
            {dns.searches().begin(), dns.searches().end()},
            {dns.options().begin(), dns.options().end()}};
}

}  // namespace

network::NetworkSpec network_spec(const client::PrepareGround& effect) {
    network::NetworkSpec spec;
    spec.allocation = effect.allocation.text();
    if (!effect.network) return spec;
    const schema::NetworkResource& requested = *effect.network;
    const schema::Allocation& placed = *effect.placed;
    spec.mode = requested.mode();
    spec.hostname = requested.hostname();
    spec.dns = to_dns(requested.dns());
    spec.arguments = {{"NOMAD_ALLOC_ID", spec.allocation},
                      {"NOMAD_NAMESPACE", placed.namespace_()},
                      {"NOMAD_JOB_ID", placed.job_id()},
                      {"NOMAD_GROUP_NAME", placed.task_group()}};
    for (const auto& pair : requested.cni().args())
        spec.arguments.emplace_back(pair.key(), pair.value());
    spec.is_redirected = std::ranges::count(requested.cni().args(), schema::redirection_argument,
                                            &schema::StringPair::key) != 0;
    each_port(placed, [&](const schema::PortMapping& port, int inner) {
        spec.ports.push_back({port.host_ip(), port.value(), inner});
    });
    return spec;
}

client::GroundPrepared prepared_ground(const Uuid& allocation, const network::NetworkStatus& made) {
    if (made.interface.empty()) return {allocation, nullptr};
    auto status = std::make_shared<schema::AllocNetworkStatus>();
    status->set_interface_name(made.interface);
    status->set_address(made.address);
    status->set_address_ipv6(made.address_v6);
    if (made.dns.empty()) return {allocation, status};
    auto& dns = *status->mutable_dns();
    dns.mutable_servers()->Assign(made.dns.servers.begin(), made.dns.servers.end());
    dns.mutable_searches()->Assign(made.dns.searches.begin(), made.dns.searches.end());
    dns.mutable_options()->Assign(made.dns.options.begin(), made.dns.options.end());
    return {allocation, status};
}

drivers::TaskNetwork task_network(const client::StartTask& effect,
                                  const network::Networks& networks) {
    drivers::TaskNetwork made;
    const auto group = effect.job->group(effect.allocation->task_group());
    if (group && !group->networks().empty()) {
        const schema::NetworkResource& requested = group->networks(0);
        if (!requested.mode().empty()) made.mode = requested.mode();
        made.has_dns = !to_dns(requested.dns()).empty();
    }
    auto context = networks.task_context(effect.key.allocation.text(), made.mode);
    made.namespace_path = std::move(context.namespace_path);
    made.hostname = std::move(context.hostname);
    made.hosts_file = std::move(context.hosts_file);
    made.resolv_conf = std::move(context.resolv_conf);
    each_port(*effect.allocation, [&](const schema::PortMapping& port, int inner) {
        made.ports.push_back({port.label(), port.host_ip(), port.value(), inner});
    });
    add_own_ports(effect, made.ports);
    return made;
}

}  // namespace drover::agent
