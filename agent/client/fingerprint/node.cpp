#include "agent/client/fingerprint/node.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <optional>

#include "agent/client/fingerprint/devices.hpp"
#include "agent/client/fingerprint/networks.hpp"
#include "agent/client/fingerprint/parallel_probes.hpp"
#include "agent/config/release.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "io/address_template/template.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/id_file.hpp"
#include "io/net/interfaces.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr const char* advertise_attribute = "unique.advertise.address";

// The interface whose address others are told, and without the addresses that do not last.
void choose_interface(const Config& config, drivers::FingerprintOptions& options) {
    options.prefers_ipv6 = config.client.preferred_address_family == "ipv6";
    options.network_interface = config.client.network_interface;
    const auto interfaces = io::read_interfaces();
    if (!interfaces) return;
    for (const auto& one : interfaces->addresses) {
        if (one.passing) options.passing_addresses.insert(one.ip.text());
    }
    if (io::is_template(options.network_interface)) {
        const auto device = io::expand_template(options.network_interface, *interfaces);
        options.network_interface = device ? *device : std::string{};
    }
    const auto families = options.prefers_ipv6 ? io::Families::ipv6_first : io::Families::both;
    const auto chosen = io::choose_address(*interfaces, families);
    if (options.network_interface.empty() && chosen) options.network_interface = chosen->device;
}

drivers::FingerprintOptions options_of(const Config& config) {
    drivers::FingerprintOptions options;
    choose_interface(config, options);
    options.data_dir = config.alloc_dir();
    options.cpu_total_compute_mhz = config.client.cpu_total_compute;
    options.memory_total_mib = config.client.memory_total_mb;
    options.disk_total_mib = config.client.disk_total_mb;
    options.disk_free_mib = config.client.disk_free_mb;
    options.network_speed_mbits = config.client.network_speed;
    options.reserved_cpu_mhz = config.client.reserved_cpu;
    options.reserved_cores = config.client.reserved_cores;
    options.reservable_cores = config.client.reservable_cores;
    return options;
}

void fill_cpu(schema::Node& node, const drivers::NodeFacts& facts) {
    auto& resources = *node.mutable_node_resources();
    auto& cpu = *resources.mutable_cpu();
    cpu.set_cpu_shares(facts.cpu_total_mhz);
    cpu.set_total_cpu_cores(static_cast<std::uint32_t>(facts.topology.cores.size()));
    cpu.mutable_reservable_cpu_cores()->Assign(facts.reservable_cores.begin(),
                                               facts.reservable_cores.end());
    auto& reserved = *node.mutable_reserved_resources()->mutable_cpu();
    reserved.set_cpu_shares(static_cast<std::uint64_t>(facts.cpu_reserved_mhz));
    reserved.mutable_reserved_cpu_cores()->Assign(facts.reserved_cores.begin(),
                                                  facts.reserved_cores.end());
    auto& topology = *resources.mutable_processors()->mutable_topology();
    topology.mutable_nodes()->Assign(facts.topology.memory_nodes.begin(),
                                     facts.topology.memory_nodes.end());
    for (const auto& core : facts.topology.cores) {
        auto& one = *topology.add_cores();
        one.set_id(core.id);
        one.set_node_id(core.memory_node);
        one.set_socket_id(core.socket);
        one.set_grade(core.efficient ? "efficiency" : "performance");
        one.set_base_speed(static_cast<std::uint32_t>(core.base_mhz));
        one.set_max_speed(static_cast<std::uint32_t>(core.max_mhz));
        one.set_disable(std::ranges::binary_search(facts.reserved_cores, core.id));
    }
}

void fill_resources(schema::Node& node, const Config& config, const drivers::NodeFacts& facts) {
    auto& resources = *node.mutable_node_resources();
    resources.mutable_memory()->set_memory_mb(facts.memory_mib);
    resources.mutable_disk()->set_disk_mb(facts.disk_free_mib);
    resources.set_min_dynamic_port(config.client.min_dynamic_port);
    resources.set_max_dynamic_port(config.client.max_dynamic_port);
    auto& reserved = *node.mutable_reserved_resources();
    reserved.mutable_memory()->set_memory_mb(
        static_cast<std::uint64_t>(config.client.reserved_memory));
    reserved.mutable_disk()->set_disk_mb(static_cast<std::uint64_t>(config.client.reserved_disk));
    reserved.mutable_networks()->set_reserved_host_ports(config.client.reserved_ports);
}

void fill_drivers(schema::Node& node,
                  const std::map<std::string, drivers::DriverFingerprint>& drivers,
                  std::map<std::string, std::string>& attributes) {
    for (const auto& [name, found] : drivers) {
        auto& info = *node.add_drivers();
        info.set_name(name);
        info.set_detected(found.health != drivers::DriverFingerprint::Health::undetected);
        info.set_healthy(found.health == drivers::DriverFingerprint::Health::healthy);
        info.set_health_description(found.description);
        info.set_update_time(io::wall_now().value());
        for (const auto& [key, value] : found.attributes) {
            attributes[key] = value;
            auto& pair = *info.add_attributes();
            pair.set_key(key);
            pair.set_value(value);
        }
    }
}

void fill_volumes(schema::Node& node, const Config& config) {
    node.set_gc_volumes_on_node_gc(config.client.gc_volumes_on_node_gc);
    for (const auto& [name, volume] : config.client.host_volumes) {
        std::error_code error;
        if (!fs::exists(volume.path, error)) {
            log(LogLevel::warn, "client.fingerprint",
                "host_volume \"" + name + "\": " + volume.path +
                    " is not there, so the node does not offer it; mount its disk, and start the "
                    "agent again");
            continue;
        }
        auto& one = *node.add_host_volumes();
        one.set_name(name);
        one.set_path(volume.path);
        one.set_read_only(volume.read_only);
    }
}

std::optional<Uuid> host_uuid() {
    constexpr std::size_t digits = 32;
    for (std::string text : os::machine_ids()) {
        if (text.size() == digits) {
            for (const std::size_t at : {8U, 13U, 18U, 23U}) text.insert(at, 1, '-');
        }
        for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        if (const auto id = Uuid::from_text(text); id && *id != Uuid{}) return *id;
    }
    return std::nullopt;
}

// A node that has an id keeps it.
Result<void> take_host_uuid(const fs::path& file) {
    std::error_code error;
    if (fs::exists(file, error)) return {};
    if (const auto id = host_uuid()) return io::write_file_durably(file, id->text() + "\n");
    log(LogLevel::warn, "client",
        "client.no_host_uuid = false has no effect: this machine has no id, so the node gets a "
        "random one");
    return {};
}

}  // namespace

Result<Uuid> load_node_identity(const Config& config) {
    if (auto made = io::make_directories(config.client_dir()); !made)
        return fail(Errc::internal,
                    config.client_dir() + ": cannot be created: " + made.error().message);
    const fs::path file = fs::path{config.client_dir()} / "client-id";
    if (!config.client.no_host_uuid) {
        if (auto taken = take_host_uuid(file); !taken) return tl::unexpected{taken.error()};
    }
    return load_identity(file, "restore it, or remove it to register a new node");
}

void renew_network(schema::Node& node, const Config& config, const std::string& http_address) {
    std::vector<std::string> warnings;
    const auto network = drivers::fingerprint_network(options_of(config), warnings);
    for (const auto& warning : warnings) log(LogLevel::warn, "client.fingerprint", warning);
    if (network.addresses.empty()) return;  // one has gone, and the next has not come yet
    node.set_http_addr(http_address);
    fill_host_networks(node, config.client.network, network);
    for (auto& attribute : *node.mutable_attributes()) {
        if (attribute.key() == drivers::ip_address_attribute)
            attribute.set_value(network.addresses.front());
        if (attribute.key() == advertise_attribute) attribute.set_value(http_address);
    }
}

Result<std::shared_ptr<schema::Node>> describe_node(const Config& config,
                                                    const std::string& http_address,
                                                    ParallelProbes& questions) {
    const auto id = load_node_identity(config);
    const auto secret = load_identity(fs::path{config.client_dir()} / "secret-id",
                                      "restore it, or remove it to register a new node");
    if (!id) return tl::unexpected{id.error()};
    if (!secret) return tl::unexpected{secret.error()};
    drivers::NodeFacts facts = drivers::fingerprint_node(options_of(config));
    for (const auto& warning : facts.warnings) log(LogLevel::warn, "client.fingerprint", warning);

    auto node = std::make_shared<schema::Node>();
    node->set_id(id->raw());
    node->set_secret_id(secret->text());
    node->set_name(config.name);
    node->set_datacenter(config.datacenter);
    node->set_node_class(config.client.node_class);
    node->set_node_pool(config.client.node_pool);
    node->set_http_addr(http_address);
    node->set_tls_enabled(config.security.tls.http);
    node->set_status("initializing");
    node->set_scheduling_eligibility(config.client.default_ineligible ? "ineligible" : "eligible");
    node->set_node_max_allocs(config.client.node_max_allocs);
    fill_cpu(*node, facts);
    fill_resources(*node, config, facts);
    fill_host_networks(*node, config.client.network, facts.network);
    fill_offered_networks(*node, config.client.network,
                          network::find_available_networks(config.client.network),
                          facts.attributes);
    fill_devices(*node);
    fill_volumes(*node, config);
    fill_drivers(*node, questions.drivers(), facts.attributes);
    facts.attributes.merge(questions.plugins());
    node->set_cgroup_parent(config.client.cgroup_parent);
    facts.attributes["os.cgroups.usable"] = config.client.cgroup_parent.empty() ? "false" : "true";
    facts.attributes[advertise_attribute] = http_address;
    facts.attributes["nomad.version"] = std::string{claimed_version};
    facts.attributes[schema::release_attribute] = std::string{release};
    facts.attributes["nomad.service_discovery"] =
        config.client.service_discovery ? "true" : "false";
    for (const auto& [key, value] : facts.attributes) {
        auto& pair = *node->add_attributes();
        pair.set_key(key);
        pair.set_value(value);
    }
    for (const auto& [key, value] : config.client.meta) {
        auto& pair = *node->add_meta();
        pair.set_key(key);
        pair.set_value(value);
    }
    return node;
}

}  // namespace drover::agent
