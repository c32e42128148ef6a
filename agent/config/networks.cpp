#include "agent/config/networks.hpp"

namespace drover::network {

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

}  // namespace drover::network
