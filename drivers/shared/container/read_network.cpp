// How others reach the container, and whom it knows by name.
#include <arpa/inet.h>

#include <algorithm>
#include <set>

#include "drivers/shared/container/task_draft.hpp"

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

void publish(TaskDraft& draft, std::string_view key, const std::string& label, int inside,
             ConfigValue::Object& exposed, ConfigValue::Object& bindings) {
    const TaskPort* port = find_port(draft.spec, label);
    if (port == nullptr) {
        // Nomad overlooks such a name where the task has ports of its own.
        if (key == "port_map" && has_ports_of_task(draft.spec)) return;
        draft.reader.refuse(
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

// Old job files say inside which port the task listens; its environment tells the task the same.
void tell_port(TaskDraft& draft, const std::string& label, int inside) {
    std::string variable = "NOMAD_PORT_" + label + "=";
    std::replace(variable.begin(), variable.end(), '-', '_');  // as in every variable's name
    auto* const environment = std::get_if<ConfigValue::List>(&draft.config["Env"].value);
    if (environment == nullptr) return;
    for (ConfigValue& one : *environment) {
        auto* const text = std::get_if<std::string>(&one.value);
        if (text != nullptr && text->starts_with(variable))
            *text = variable + std::to_string(inside);
    }
}

// `has_own_ports` is false where the container shares the ports of somebody else's network.
void read_ports(TaskDraft& draft, bool has_own_ports) {
    ConfigValue::Object exposed;
    ConfigValue::Object bindings;
    std::set<std::string> named;
    for (const std::string& label : draft.texts("ports")) {
        named.insert(label);
        publish(draft, "ports", label, 0, exposed, bindings);
    }
    for (const auto& [label, text] : draft.pairs("port_map")) {
        named.insert(label);
        const Config one{{"port", text}};
        ConfigReader number{"", one};
        const std::int64_t inside = number.number("port").value_or(0);
        if (inside < 1 || inside > 65535) {
            draft.reader.refuse("port_map", "must give \"" + label + "\" a port from 1 to 65535");
        }
        publish(draft, "port_map", label, static_cast<int>(inside), exposed, bindings);
        tell_port(draft, label, static_cast<int>(inside));
        draft.order.inner_ports[label] = static_cast<int>(inside);
    }
    // A task's own ports are published whether its config names them or not.
    for (const TaskPort& port : draft.spec.network.ports) {
        if (!port.of_task || named.contains(port.label)) continue;
        publish(draft, "ports", port.label, 0, exposed, bindings);
    }
    if (bindings.empty() || !has_own_ports) return;
    draft.config["ExposedPorts"] = std::move(exposed);
    draft.host["PortBindings"] = std::move(bindings);
}

// What only a network of the engine's, which somebody has made there, offers.
void read_endpoint(TaskDraft& draft, const std::string& mode, bool has_interface) {
    ConfigReader& reader = draft.reader;
    ConfigValue::Object endpoint;
    ConfigValue::Object addresses;
    draft.copy_texts("network_aliases", endpoint, "Aliases");
    draft.copy_text("ipv4_address", addresses, "IPv4Address");
    draft.copy_text("ipv6_address", addresses, "IPv6Address");
    if (!addresses.empty()) endpoint["IPAMConfig"] = std::move(addresses);
    const std::string hardware = reader.text("mac_address").value_or("");
    const bool is_named = !mode.empty() && mode != "host" && mode != "none" && mode != "bridge" &&
                          mode != "default" && mode.find(':') == std::string::npos;
    if (!endpoint.empty() && !is_named) {
        reader.refuse(endpoint.contains("Aliases") ? "network_aliases" : "ipv4_address",
                      "needs a network_mode that names a network of the engine's");
    }
    if (!hardware.empty() && !has_interface) {
        draft.accept_idle("mac_address", "the container has no network interface of its own");
    } else if (!hardware.empty()) {
        draft.config["MacAddress"] = hardware;  // for versions of the API before 1.44
        endpoint["MacAddress"] = hardware;
    }
    // Podman's modes with options, as "bridge:ip=...", name no network.
    if (endpoint.empty() || mode.find(':') != std::string::npos) return;
    const ConfigValue::Object networks{{mode.empty() ? "default" : mode, endpoint}};
    draft.config["NetworkingConfig"] = ConfigValue::Object{{"EndpointsConfig", networks}};
}

void check_mode(TaskDraft& draft, const std::string& mode) {
    // Joining a container means seeing its traffic: that is for tasks of the same allocation.
    const bool is_path = mode.find('/') != std::string::npos;
    const bool is_stranger =
        mode.starts_with("container:") && !mode.ends_with("-" + draft.spec.alloc_id);
    if (is_path || is_stranger) {
        draft.reader.refuse("network_mode",
                            "must be host, none, bridge, a network of the engine's, or "
                            "container:TASK-${NOMAD_ALLOC_ID}, not \"" +
                                mode + "\"");
    }
}

// The keys' values become words of a file's lines.
std::vector<std::string> words_of_key(TaskDraft& draft, std::string_view key) {
    auto words = draft.texts(key);
    for (const std::string& word : words) {
        if (word.find_first_of(" \t\r\n") == std::string::npos) continue;
        draft.reader.refuse(key, "must hold no white space, as \"" + word + "\" does");
    }
    return words;
}

bool is_ip_address(const std::string& text) {
    in6_addr address{};
    return ::inet_pton(AF_INET, text.c_str(), &address) == 1 ||
           ::inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

// "db:10.0.0.1", "db:::1", "db=[::1]".
void read_extra_hosts(TaskDraft& draft) {
    for (const std::string& entry : words_of_key(draft, "extra_hosts")) {
        const auto end = std::min(entry.find_first_of(":="), entry.size());
        std::string address = entry.substr(std::min(end + 1, entry.size()));
        std::erase_if(address, [](char c) { return c == '[' || c == ']'; });
        if (end == 0 || !is_ip_address(address)) {
            draft.reader.refuse(
                "extra_hosts",
                "must be like \"name:10.0.0.1\" in the network of a group, not \"" + entry + "\"");
        }
        draft.order.names.hosts.emplace_back(entry.substr(0, end), address);
    }
}

// `shares` is true where the container is in the network of its group, or of another task.
void read_host_names(TaskDraft& draft, const std::string& mode, bool shares) {
    const TaskNetwork& network = draft.spec.network;
    NameFiles& names = draft.order.names;
    const std::string own = draft.reader.text("hostname").value_or("");
    const std::string hostname = own.empty() && shares ? network.hostname : own;
    if (!mode.starts_with("container:")) {
        if (!hostname.empty()) draft.config["Hostname"] = hostname;
    } else if (!own.empty()) {
        draft.accept_idle("hostname", "the task has the name of the one whose network it joins");
    }
    if (shares) names.hosts_file = network.hosts_file;
    if (names.hosts_file.empty()) return draft.copy_texts("extra_hosts", draft.host, "ExtraHosts");
    if (hostname != network.hostname) {
        for (std::string& name : words_of_key(draft, "hostname"))
            names.hosts.emplace_back(std::move(name), "127.0.1.1");
    }
    read_extra_hosts(draft);
}

void read_resolvers(TaskDraft& draft, bool shares) {
    const TaskNetwork& network = draft.spec.network;
    NameFiles& names = draft.order.names;
    auto servers = words_of_key(draft, "dns_servers");
    if (servers.empty() && !network.has_dns) servers = draft.policy.dns_servers;
    if (shares || network.has_dns) names.resolv_conf = network.resolv_conf;
    if (names.resolv_conf.empty()) {
        if (!servers.empty()) draft.host["Dns"] = list_of(servers);
        draft.copy_texts("dns_search_domains", draft.host, "DnsSearch");
        draft.copy_texts("dns_options", draft.host, "DnsOptions");
        return;
    }
    names.servers = std::move(servers);
    names.searches = words_of_key(draft, "dns_search_domains");
    names.options = words_of_key(draft, "dns_options");
}

}  // namespace

void read_network(TaskDraft& draft) {
    const TaskNetwork& network = draft.spec.network;
    std::string mode = draft.reader.text("network_mode").value_or("");
    if (mode.starts_with("task:")) {  // another task of the allocation
        mode = "container:" + mode.substr(5) + "-" + draft.spec.alloc_id;
    }
    check_mode(draft, mode);
    const bool joins = mode.empty() && !network.namespace_path.empty();
    if (mode.empty() && network.mode == "none") mode = "none";
    draft.order.joins_task = mode.starts_with("container:");
    const bool shares = joins || draft.order.joins_task;
    const bool has_interface = !shares && mode != "host" && mode != "none";
    read_ports(draft, has_interface);
    read_endpoint(draft, mode, has_interface);
    read_host_names(draft, mode, shares);
    read_resolvers(draft, shares);
    if (joins) {
        draft.order.namespace_path = network.namespace_path;
    } else if (!mode.empty()) {
        draft.host["NetworkMode"] = mode;
    }
}

}  // namespace drover::drivers
