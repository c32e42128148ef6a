#include "agent/config/blocks/networks.hpp"

#include "io/net/ip.hpp"

namespace drover::network {
namespace {

constexpr std::size_t interface_name_bytes_max = 15;  // on Linux

bool is_network(const std::string& text, bool v6) {
    const auto network = io::IpNetwork::parse(text);
    return network && network->base.v6 == v6;
}

}  // namespace

schema::JsonValue bridge_list(const BridgeOptions& options) {
    using Array = schema::JsonValue::Array;
    using Object = schema::JsonValue::Object;
    Array ranges, routes;
    const auto add = [&](const std::string& subnet, const char* everywhere) {
        if (subnet.empty()) return;
        ranges.emplace_back(Array{Object{{"subnet", subnet}}});
        routes.emplace_back(Object{{"dst", everywhere}});
    };
    add(options.subnet, "0.0.0.0/0");
    add(options.subnet_ipv6, "::/0");
    const Object addresses{{"type", "host-local"}, {"ranges", ranges}, {"routes", routes}};
    const Object bridge{{"type", "bridge"},  {"bridge", options.name},
                        {"isGateway", true}, {"forceAddress", true},
                        {"ipMasq", true},    {"hairpinMode", options.hairpin},
                        {"ipam", addresses}};
    const Object firewall{
        {"type", "firewall"}, {"backend", "iptables"}, {"iptablesAdminChainName", admin_chain}};
    const Object ports{
        {"type", "portmap"}, {"snat", true}, {"capabilities", Object{{"portMappings", true}}}};
    return Object{{"cniVersion", "0.4.0"},
                  {"name", options.name},
                  {"plugins", Array{bridge, firewall, ports}}};
}

Result<void> check_networks(const NetworkOptions& options) {
    const auto refuse = [](const std::string& key, const std::string& value,
                           const std::string& remedy) {
        return fail(Errc::invalid_argument, "client." + key + " \"" + value + "\": " + remedy);
    };
    const BridgeOptions& bridge = options.bridge;
    if (bridge.name.empty() || bridge.name.size() > interface_name_bytes_max ||
        bridge.name.find_first_of("/ ") != std::string::npos) {
        return refuse("bridge_network_name", bridge.name,
                      "must be the name of an interface, of at most 15 characters");
    }
    if (!is_network(bridge.subnet, false))
        return refuse("bridge_network_subnet", bridge.subnet, "write it as \"172.26.64.0/20\"");
    if (!bridge.subnet_ipv6.empty() && !is_network(bridge.subnet_ipv6, true))
        return refuse("bridge_network_subnet_ipv6", bridge.subnet_ipv6,
                      "write it as \"fd00::/64\"");
    for (const auto& [name, network] : options.host_networks) {
        const std::string key = "host_network \"" + name + "\"";
        if (network.cidr.empty() && network.interface.empty())
            return refuse(key, "", "name its cidr, its interface or both");
        if (!network.cidr.empty() && !io::IpNetwork::parse(network.cidr))
            return refuse(key + ".cidr", network.cidr, "write it as \"10.0.0.0/8\"");
    }
    return {};
}

}  // namespace drover::network
