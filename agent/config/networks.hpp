// What the agent's configuration says of networks, and the plugin list that makes a bridge of it.
#pragma once

#include <map>
#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::network {

// Operators put rules of their own into this chain, which is evaluated before those of plugins.
constexpr const char* admin_chain = "NOMAD-ADMIN";

struct BridgeOptions {
    std::string name{"nomad"};
    std::string subnet{"172.26.64.0/20"};
    std::string subnet_ipv6;  // empty: IPv4 only
    bool hairpin{};           // an allocation reaches its own ports by the host's address
};

// A part of the host's addresses with a name, for ports that are to be on these alone.
struct HostNetwork {
    std::string cidr, interface, reserved_ports;
};

struct NetworkOptions {
    std::string plugin_path{"/opt/cni/bin:/usr/libexec/cni:/usr/lib/cni"};  // cni_path
    std::string list_folder{"/opt/cni/config"};                             // cni_config_dir
    BridgeOptions bridge;
    std::map<std::string, HostNetwork> host_networks;
    // Ports are open on every address of the host while no host network is named.
    bool binds_wildcard{true};
};

// Its plugins: bridge with host-local, firewall, portmap.
[[nodiscard]] schema::JsonValue bridge_list(const BridgeOptions& options);

// Rejects names and subnets that cannot work on any machine.
[[nodiscard]] Result<void> check_networks(const NetworkOptions& options);

}  // namespace drover::network
