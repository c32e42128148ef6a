// Reads a container's network mode, ports, host names and DNS settings from the task's config.
#include <algorithm>
#include <set>

#include "drivers/shared/container/container_builder.hpp"
#include "io/os/socket.hpp"

namespace drover::drivers {
namespace {

const TaskPort* find_port(const TaskSpec& spec, const std::string& label) {
    const auto& ports = spec.network.ports;
    const auto found = std::find_if(ports.begin(), ports.end(),
                                    [&](const TaskPort& port) { return port.label == label; });
    return found == ports.end() ? nullptr : &*found;
}

bool has_ports_of_task(const TaskSpec& spec) {
    const auto& ports = spec.network.ports;
    return std::any_of(ports.begin(), ports.end(),
                       [](const TaskPort& port) { return port.of_task; });
}

void publish(ContainerBuilder& builder, std::string_view key, const std::string& label, int inside,
             ConfigValue::Object& exposed, ConfigValue::Object& bindings) {
    const TaskPort* port = find_port(builder.spec, label);
    if (port == nullptr) {
        // Nomad ignores an unknown port_map label if the task defines its own ports.
        if (key == "port_map" && has_ports_of_task(builder.spec)) return;
        builder.reader.refuse(
            key, "names \"" + label + "\", which is no port of the group's network block");
        return;
    }
    if (inside == 0) inside = port->task_port != 0 ? port->task_port : port->host_port;
    for (const char* protocol : {"/tcp", "/udp"}) {
        const std::string name = std::to_string(inside) + protocol;
        exposed[name] = ConfigValue::Object{};
        ConfigValue::List places;
        if (const auto known = bindings.find(name); known != bindings.end()) {
            places = std::get<ConfigValue::List>(known->second.value);
        }
        places.emplace_back(ConfigValue::Object{{"HostIp", port->host_ip},
                                                {"HostPort", std::to_string(port->host_port)}});
        bindings[name] = std::move(places);
    }
}

// Sets NOMAD_PORT_<label> to the container port given in the legacy port_map.
void set_port_variable(ContainerBuilder& builder, const std::string& label, int inside) {
    std::string variable = "NOMAD_PORT_" + label + "=";
    std::replace(variable.begin(), variable.end(), '-', '_');  // variable names use underscores
    auto* const environment = std::get_if<ConfigValue::List>(&builder.config["Env"].value);
    if (environment == nullptr) return;
    for (ConfigValue& one : *environment) {
        auto* const text = std::get_if<std::string>(&one.value);
        if (text != nullptr && text->starts_with(variable))
            *text = variable + std::to_string(inside);
    }
}

// `has_own_ports` is false if the container has no network interface of its own.
void read_ports(ContainerBuilder& builder, bool has_own_ports) {
    ConfigValue::Object exposed;
    ConfigValue::Object bindings;
    std::set<std::string> named;
    for (const std::string& label : builder.texts("ports")) {
        named.insert(label);
        publish(builder, "ports", label, 0, exposed, bindings);
    }
    for (const auto& [label, text] : builder.pairs("port_map")) {
        named.insert(label);
        const Config one{{"port", text}};
        ConfigReader number{"", one};
        const std::int64_t inside = number.number("port").value_or(0);
        if (inside < 1 || inside > 65535) {
            builder.reader.refuse("port_map", "must give \"" + label + "\" a port from 1 to 65535");
        }
        publish(builder, "port_map", label, static_cast<int>(inside), exposed, bindings);
        set_port_variable(builder, label, static_cast<int>(inside));
        builder.order.inner_ports[label] = static_cast<int>(inside);
    }
    // Task-level ports are published even if the config does not list them.
    for (const TaskPort& port : builder.spec.network.ports) {
        if (!port.of_task || named.contains(port.label)) continue;
        publish(builder, "ports", port.label, 0, exposed, bindings);
    }
    if (bindings.empty() || !has_own_ports) return;
    builder.config["ExposedPorts"] = std::move(exposed);
    builder.host["PortBindings"] = std::move(bindings);
}

// Reads the endpoint settings. Aliases and static IP addresses require a user-defined network.
void read_endpoint(ContainerBuilder& builder, const std::string& mode, bool has_interface) {
    ConfigReader& reader = builder.reader;
    ConfigValue::Object endpoint;
    ConfigValue::Object addresses;
    builder.copy_texts("network_aliases", endpoint, "Aliases");
    builder.copy_text("ipv4_address", addresses, "IPv4Address");
    builder.copy_text("ipv6_address", addresses, "IPv6Address");
    if (!addresses.empty()) endpoint["IPAMConfig"] = std::move(addresses);
    const std::string hardware = reader.text("mac_address").value_or("");
    const bool is_named = !mode.empty() && mode != "host" && mode != "none" && mode != "bridge" &&
                          mode != "default" && !mode.contains(':');
    if (!endpoint.empty() && !is_named) {
        reader.refuse(endpoint.contains("Aliases") ? "network_aliases" : "ipv4_address",
                      "needs a network_mode that names a network of the engine's");
    }
    if (!hardware.empty() && !has_interface) {
        builder.accept_with_warning("mac_address",
                                    "the container has no network interface of its own");
    } else if (!hardware.empty()) {
        builder.config["MacAddress"] = hardware;  // for API versions before 1.44
        endpoint["MacAddress"] = hardware;
    }
    // A Podman mode with options, such as "bridge:ip=...", is not a network name.
    if (endpoint.empty() || mode.contains(':')) return;
    const ConfigValue::Object networks{{mode.empty() ? "default" : mode, endpoint}};
    builder.config["NetworkingConfig"] = ConfigValue::Object{{"EndpointsConfig", networks}};
}

void check_mode(ContainerBuilder& builder, const std::string& mode) {
    // Joining a container's network exposes its traffic, so only tasks of the same allocation may.
    const bool is_path = mode.contains('/');
    const bool is_foreign =
        mode.starts_with("container:") && !mode.ends_with("-" + builder.spec.alloc_id);
    if (is_path || is_foreign) {
        builder.reader.refuse("network_mode",
                              "must be host, none, bridge, a network of the engine's, or "
                              "container:TASK-${NOMAD_ALLOC_ID}, not \"" +
                                  mode + "\"");
    }
}

// Rejects white space in the values, because they are written to /etc/hosts or /etc/resolv.conf.
std::vector<std::string> words_of_key(ContainerBuilder& builder, std::string_view key) {
    auto words = builder.texts(key);
    for (const std::string& word : words) {
        if (word.find_first_of(" \t\r\n") == std::string::npos) continue;
        builder.reader.refuse(key, "must hold no white space, as \"" + word + "\" does");
    }
    return words;
}

// Accepts entries such as "db:10.0.0.1", "db:::1" and "db=[::1]".
void read_extra_hosts(ContainerBuilder& builder) {
    for (const std::string& entry : words_of_key(builder, "extra_hosts")) {
        const auto end = std::min(entry.find_first_of(":="), entry.size());
        std::string address = entry.substr(std::min(end + 1, entry.size()));
        std::erase_if(address, [](char c) { return c == '[' || c == ']'; });
        if (end == 0 || !(os::parse_ip(address, false) || os::parse_ip(address, true))) {
            builder.reader.refuse(
                "extra_hosts",
                "must be like \"name:10.0.0.1\" in the network of a group, not \"" + entry + "\"");
        }
        builder.order.names.hosts.emplace_back(entry.substr(0, end), address);
    }
}

// `shares` is true if the container uses the network of its group or of another task.
void read_host_names(ContainerBuilder& builder, const std::string& mode, bool shares) {
    const TaskNetwork& network = builder.spec.network;
    NameFiles& names = builder.order.names;
    const std::string own = builder.reader.text("hostname").value_or("");
    const std::string hostname = own.empty() && shares ? network.hostname : own;
    if (!mode.starts_with("container:")) {
        if (!hostname.empty()) builder.config["Hostname"] = hostname;
    } else if (!own.empty()) {
        builder.accept_with_warning("hostname",
                                    "the task has the name of the one whose network it joins");
    }
    if (shares) names.hosts_file = network.hosts_file;
    if (names.hosts_file.empty())
        return builder.copy_texts("extra_hosts", builder.host, "ExtraHosts");
    if (hostname != network.hostname) {
        for (std::string& name : words_of_key(builder, "hostname"))
            names.hosts.emplace_back(std::move(name), "127.0.1.1");
    }
    read_extra_hosts(builder);
}

void read_resolvers(ContainerBuilder& builder, bool shares) {
    const TaskNetwork& network = builder.spec.network;
    NameFiles& names = builder.order.names;
    auto servers = words_of_key(builder, "dns_servers");
    if (servers.empty() && !network.has_dns) servers = builder.policy.dns_servers;
    if (shares || network.has_dns) names.resolv_conf = network.resolv_conf;
    if (names.resolv_conf.empty()) {
        if (!servers.empty()) builder.host["Dns"] = list_of(servers);
        builder.copy_texts("dns_search_domains", builder.host, "DnsSearch");
        builder.copy_texts("dns_options", builder.host, "DnsOptions");
        return;
    }
    names.servers = std::move(servers);
    names.searches = words_of_key(builder, "dns_search_domains");
    names.options = words_of_key(builder, "dns_options");
}

}  // namespace

void read_network(ContainerBuilder& builder) {
    const TaskNetwork& network = builder.spec.network;
    std::string mode = builder.reader.text("network_mode").value_or("");
    if (mode.starts_with("task:")) {  // names another task of the allocation
        mode = "container:" + mode.substr(5) + "-" + builder.spec.alloc_id;
    }
    check_mode(builder, mode);
    const bool joins = mode.empty() && !network.namespace_path.empty();
    if (mode.empty() && network.mode == "none") mode = "none";
    builder.order.joins_task = mode.starts_with("container:");
    const bool shares = joins || builder.order.joins_task;
    const bool has_interface = !shares && mode != "host" && mode != "none";
    read_ports(builder, has_interface);
    read_endpoint(builder, mode, has_interface);
    read_host_names(builder, mode, shares);
    read_resolvers(builder, shares);
    if (joins) {
        builder.order.namespace_path = network.namespace_path;
    } else if (!mode.empty()) {
        builder.host["NetworkMode"] = mode;
    }
}

}  // namespace drover::drivers
