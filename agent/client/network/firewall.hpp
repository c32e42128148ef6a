// Manages the iptables rules that all allocations on the bridge share, and verifies the rules that
// CNI plugins have added for each allocation.
#pragma once

#include <string>
#include <vector>

#include "agent/config/blocks/networks.hpp"
#include "engine/base/result.hpp"

namespace drover::network {

// Accepts forwarded traffic to the bridge's subnets. The plugins accept only replies, so a FORWARD
// policy of DROP, which Docker sets, would block other machines. Idempotent.
[[nodiscard]] Result<void> accept_traffic_to(const BridgeOptions& bridge);

// Masquerades traffic that leaves the bridge's subnets. This replaces the bridge plugin's own
// rules, which that plugin adds only together with a new interface. Idempotent.
[[nodiscard]] Result<void> masquerade_traffic_from(const BridgeOptions& bridge);

// A snapshot of the chains that the plugins of the bridge write to, for IPv4 or IPv6.
class FirewallRules {
public:
    [[nodiscard]] static Result<FirewallRules> read(bool ipv6);

    [[nodiscard]] bool forwards(const std::string& address) const;
    [[nodiscard]] bool masquerades(const std::string& allocation) const;
    [[nodiscard]] bool maps_ports_of(const std::string& allocation) const;

private:
    // Each holds one chain as `iptables -S` prints it, and is empty if the chain is missing.
    std::string forward_, accepted_, postrouting_, prerouting_, mapped_;
};

}  // namespace drover::network
