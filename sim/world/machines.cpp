#include "sim/world/machines.hpp"

#include "engine/base/release.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/pairs.hpp"
#include "engine/schema/server.pb.h"
#include "engine/schema/value.pb.h"
#include "engine/state/features.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::uint32_t core_mhz = 1000;

std::string slot_address(std::uint32_t slot) {
    return "0000:" + std::to_string(10 + slot) + ":00.0";
}

void add_devices(schema::Node& node, const NodeClass& nodes) {
    if (nodes.devices + nodes.sick_devices == 0) return;
    auto& devices = *node.mutable_node_resources()->add_devices();
    const auto vendor_end = nodes.device.find('/');
    const auto type_end = nodes.device.find('/', vendor_end + 1);
    devices.set_vendor(nodes.device.substr(0, vendor_end));
    devices.set_type(nodes.device.substr(vendor_end + 1, type_end - vendor_end - 1));
    devices.set_name(nodes.device.substr(type_end + 1));
    if (nodes.device_memory_mib > 0) {
        schema::DeviceAttributePair& memory = *devices.add_attributes();
        memory.set_key("memory");
        memory.mutable_value()->set_int_(nodes.device_memory_mib);
        memory.mutable_value()->set_unit("MiB");
    }
    // Alike on all nodes, as slots of a bus are: an id is only unique on its own node.
    for (std::uint32_t i = 0; i < nodes.devices + nodes.sick_devices; ++i) {
        auto& instance = *devices.add_instances();
        instance.set_id("slot-" + std::to_string(i));
        instance.set_healthy(i >= nodes.sick_devices);
        if (nodes.memory_nodes > 0) instance.mutable_locality()->set_pci_bus_id(slot_address(i));
    }
}

void add_cores(schema::Node& node, const NodeClass& nodes) {
    if (nodes.memory_nodes == 0) return;
    auto& cpu = *node.mutable_node_resources()->mutable_cpu();
    auto& reserved = *node.mutable_reserved_resources()->mutable_cpu();
    auto& topology = *node.mutable_node_resources()->mutable_processors()->mutable_topology();
    for (std::uint32_t i = 0; i < nodes.memory_nodes; ++i) topology.add_nodes(i);
    const auto count = static_cast<std::uint32_t>(nodes.cpu_mhz / core_mhz);
    cpu.set_total_cpu_cores(count);
    for (std::uint32_t id = 0; id < count; ++id) {
        auto& core = *topology.add_cores();
        core.set_id(id);
        core.set_node_id(id * nodes.memory_nodes / count);
        core.set_base_speed(core_mhz);
        core.set_disable(id < nodes.system_cores);
        if (core.disable()) {
            reserved.add_reserved_cpu_cores(id);
        } else {
            cpu.add_reservable_cpu_cores(id);
        }
    }
    reserved.set_cpu_shares(std::uint64_t{core_mhz} *
                            static_cast<std::uint64_t>(reserved.reserved_cpu_cores_size()));
    // Slots are dealt out in turn.
    for (std::uint32_t i = 0; i < nodes.memory_nodes; ++i) {
        std::string addresses;
        for (std::uint32_t slot = i; slot < nodes.devices + nodes.sick_devices;
             slot += nodes.memory_nodes) {
            addresses += (addresses.empty() ? "" : ",") + slot_address(slot);
        }
        schema::add_pair(*node.mutable_attributes(),
                         "unique.numa.node" + std::to_string(i) + ".devices", addresses);
    }
}

void add_bridge(schema::Node& node) {
    node.mutable_node_resources()->add_node_networks()->set_mode("bridge");
    for (const std::string plugin : {"bridge", "firewall", "host-local", "loopback", "portmap"})
        schema::add_pair(*node.mutable_attributes(), "plugins.cni.version." + plugin, "1.1.1");
}

// What job files expect an operator to have installed on the nodes.
struct Equipment {
    std::set<std::string> drivers, volumes, network_modes, host_networks{"default"};
    std::map<std::string, std::string> attributes{
        {"cpu.arch", "amd64"},
        {"nomad.version", "1.10.5"},
        {"os.name", "debian"},
        {"os.signals",
         "SIGABRT,SIGALRM,SIGCONT,SIGHUP,SIGINT,SIGKILL,SIGPWR,SIGQUIT,SIGSTOP,SIGTERM,SIGTSTP,"
         "SIGUSR1,SIGUSR2,SIGWINCH"}};

    void add(const schema::NetworkResource& network) {
        network_modes.insert(network.mode());
        for (const auto* const ports : {&network.reserved_ports(), &network.dynamic_ports()}) {
            for (const schema::Port& port : *ports) host_networks.insert(port.host_network());
        }
    }

    void add(const schema::TaskGroup& group) {
        for (const auto& network : group.networks()) add(network);
        if (!schema::uses_csi_volume(group)) volumes.merge(volume_names_of(group));
        if (std::ranges::any_of(group.services(), &schema::Service::has_connect))
            attributes["plugins.cni.version.consul-cni"] = "1.4.2";
        if (schema::runs_csi_plugin(group)) attributes[schema::csi_attribute] = "1";
        for (const schema::Task& task : group.tasks()) {
            drivers.insert(task.driver());
            attributes["driver." + task.driver()] = "1";
            for (const auto& network : task.resources().networks()) add(network);
            for (const auto& secret : task.secrets())
                attributes["plugins.secrets." + secret.provider() + ".version"] = "1.0.0";
        }
    }
};

void add_networks(schema::Node& node, const Equipment& equipment, std::uint32_t number) {
    schema::NodeResources& resources = *node.mutable_node_resources();
    if (equipment.network_modes.contains("bridge") && resources.node_networks().empty())
        add_bridge(node);
    for (const std::string& mode : equipment.network_modes) {
        if (mode.starts_with("cni/")) resources.add_node_networks()->set_mode(mode);
    }
    schema::NodeNetworkResource& host = *resources.add_node_networks();
    host.set_mode("host");
    host.set_device("eth0");
    for (const std::string& alias : equipment.host_networks) {
        if (alias.empty()) continue;
        schema::NodeNetworkAddress& address = *host.add_addresses();
        address.set_family("ipv4");
        address.set_alias(alias);
        address.set_address("10." + std::to_string(1 + host.addresses_size()) + "." +
                            std::to_string(number / 250) + "." + std::to_string(number % 250 + 1));
    }
}

void equip_for_job_files(schema::Node& node, const Scenario& scenario, std::uint32_t number) {
    Equipment equipment;
    for (const JobLoad& load : scenario.jobs) {
        if (!load.spec) continue;
        for (const schema::TaskGroup& group : load.spec->task_groups()) equipment.add(group);
        for (const auto& later : load.later_specs) {
            for (const schema::TaskGroup& group : later->task_groups()) equipment.add(group);
        }
    }
    if (std::ranges::count(scenario.clients, "volume-operator", &ClientLoad::kind) != 0) {
        equipment.volumes.clear();
        schema::set_attributes(node, {{schema::volume_plugin_attribute("mkdir"), "0.0.1"},
                                      {schema::volume_plugin_attribute("flaky"), "0.0.1"},
                                      {schema::volume_space_attribute, "10000000000"}});
    }
    if (equipment.drivers.empty()) return;
    equipment.drivers.erase("mock_driver");
    for (const std::string& name : equipment.drivers) {
        schema::DriverInfo& driver = *node.add_drivers();
        driver = node.drivers(0);
        driver.set_name(name);
    }
    for (const std::string& name : equipment.volumes) {
        schema::HostVolumeInfo& volume = *node.add_host_volumes();
        volume.set_name(name);
        volume.set_path("/srv/" + name);
    }
    add_networks(node, equipment, number);
    equipment.attributes["unique.hostname"] = node.name();
    schema::set_attributes(node, equipment.attributes);
}

}  // namespace

std::set<std::string> volume_names_of(const schema::TaskGroup& group) {
    std::set<std::string> names;
    for (const auto& volume : group.volumes()) {
        names.insert(volume.source());
        for (int i = 0; volume.per_alloc() && i < group.count(); ++i)
            names.insert(volume.source() + "[" + std::to_string(i) + "]");
    }
    return names;
}

std::shared_ptr<schema::Node> fingerprint_of(const schema::Node& stored) {
    auto node = std::make_shared<schema::Node>(stored);
    node->clear_drain_strategy();
    node->clear_last_drain();
    node->clear_create_index();
    node->clear_modify_index();
    node->clear_last_alloc_update_index();
    node->clear_last_missed_heartbeat_index();
    node->set_scheduling_eligibility("eligible");
    node->set_status("initializing");
    return node;
}

server::ServerInfoPtr make_server(const Scenario& scenario, Prng& prng, std::uint32_t number) {
    auto info = std::make_shared<schema::ServerInfo>();
    info->set_raft_id(number + 1ULL);
    info->set_id(Uuid::mint(first_wall_time, prng).raw());
    info->set_name("server-" + std::to_string(number + 1) + "." + scenario.cluster.region);
    info->set_address(first_address(number));
    info->set_region(scenario.cluster.region);
    info->set_datacenter(
        scenario.cluster.datacenters[number % scenario.cluster.datacenters.size()]);
    info->set_release(std::string{own_release});
    info->set_raft_protocol(scenario.cluster.raft_protocol);
    info->set_schedulers(scenario.cluster.knobs.schedulers.value_or(1));
    info->set_level_max(scenario.cluster.level != 0 ? scenario.cluster.level : state::newest_level);
    if (const auto& imported = scenario.cluster.state) {
        const state::ServerPtr stored = imported->view.server(info->raft_id());
        info->set_id(stored->id());
        info->set_name(stored->name());
    }
    return info;
}

std::shared_ptr<const schema::Node> make_node(const Scenario& scenario, const NodeClass& nodes,
                                              Prng& prng, std::uint32_t number,
                                              std::uint32_t of_class) {
    if (nodes.imported) return fingerprint_of(*nodes.imported);
    auto node = std::make_shared<schema::Node>();
    node->set_id(Uuid::mint(first_wall_time, prng).raw());
    node->set_secret_id(Uuid::mint(first_wall_time, prng).text());
    node->set_name("node-" + std::to_string(number + 1));
    node->set_datacenter(nodes.datacenter);
    node->set_node_pool(nodes.pool);
    node->set_node_class(nodes.kind);
    if (nodes.racks > 0)
        schema::add_pair(*node->mutable_meta(), "rack", rack_name(of_class % nodes.racks + 1));
    node->set_scheduling_eligibility("eligible");
    node->set_status("initializing");
    // Attributes are sorted by key.
    schema::add_pair(*node->mutable_attributes(), "driver.mock_driver", "1");
    schema::add_pair(*node->mutable_attributes(), "kernel.name", "linux");
    if (nodes.memory_nodes > 0)
        schema::add_pair(*node->mutable_attributes(), "nomad.version", "1.10.5");
    auto* const driver = node->add_drivers();
    driver->set_name("mock_driver");
    driver->set_detected(true);
    driver->set_healthy(true);
    node->mutable_node_resources()->mutable_cpu()->set_cpu_shares(nodes.cpu_mhz);
    node->mutable_node_resources()->mutable_memory()->set_memory_mb(nodes.memory_mib);
    node->mutable_node_resources()->mutable_disk()->set_disk_mb(100 * 1024);
    node->mutable_node_resources()->set_min_dynamic_port(20000);
    node->mutable_node_resources()->set_max_dynamic_port(32000);
    add_devices(*node, nodes);
    if (nodes.bridge) add_bridge(*node);
    add_cores(*node, nodes);
    equip_for_job_files(*node, scenario, number);
    if (!nodes.attributes.empty()) schema::set_attributes(*node, nodes.attributes);
    for (const auto& [key, value] : nodes.meta) {
        schema::add_pair(*node->mutable_meta(), key, value);
    }
    return node;
}

}  // namespace drover::sim
