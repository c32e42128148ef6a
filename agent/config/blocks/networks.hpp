// The network settings of an agent, and the CNI plugin list that creates the bridge network.
#pragma once

#include <map>
#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::network {

// The iptables chain for the operator's own rules. It is evaluated before the plugins' chains.
constexpr const char* admin_chain = "NOMAD-ADMIN";

struct BridgeOptions {
    std::string name{"nomad"};
    std::string subnet{"172.26.64.0/20"};
    std::string subnet_ipv6;  // empty means IPv4 only
    bool hairpin{};           // lets an allocation reach its own ports through the host's address
};

// A named subset of the host's addresses, for ports that must be bound only there.
struct HostNetwork {
    std::string cidr, interface, reserved_ports;
};

struct NetworkOptions {
    std::string plugin_path{"/opt/cni/bin:/usr/libexec/cni:/usr/lib/cni"};  // cni_path
    std::string list_folder{"/opt/cni/config"};                             // cni_config_dir
    BridgeOptions bridge;
    std::map<std::string, HostNetwork> host_networks;
    // If set, ports are bound on all of the host's addresses while no host network is configured.
    bool binds_wildcard{true};
};

// Returns the CNI plugin list for the bridge: bridge with host-local, firewall and portmap.
[[nodiscard]] schema::JsonValue bridge_list(const BridgeOptions& options);

// Rejects names and subnets that cannot work on any machine.
[[nodiscard]] Result<void> check_networks(const NetworkOptions& options);

}  // namespace drover::network
