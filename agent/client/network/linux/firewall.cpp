#include "agent/client/network/firewall.hpp"

#include "agent/client/network/networks.hpp"
#include "drivers/shared/os/run_program.hpp"

namespace drover::network {
namespace {

using Words = std::vector<std::string>;

constexpr Duration iptables_timeout = std::chrono::seconds{30};

Result<drivers::ProgramOutput> run_iptables(bool ipv6, const char* table, const char* verb,
                                            const char* chain, const Words& rule = {}) {
    const std::string name = ipv6 ? "ip6tables" : "iptables";
    const auto file = find_plugin(folders_in(system_folders), name);
    if (!file) return fail(Errc::not_found, name + " is missing; install the package iptables");
    Words command{*file, "-w", "-t", table, verb, chain};
    command.insert(command.end(), rule.begin(), rule.end());
    return drivers::run_to_end(std::move(command), "", std::vector<std::string>{},
                               iptables_timeout);
}

Result<void> ensure_rule(bool ipv6, const char* table, const char* chain, const Words& rule) {
    auto ran = run_iptables(ipv6, table, "-C", chain, rule);
    if (ran && ran->status != 0) {
        (void)run_iptables(ipv6, table, "-N", chain);  // fails if the chain exists
        ran = run_iptables(ipv6, table, "-A", chain, rule);
    }
    if (!ran) return tl::unexpected{ran.error()};
    if (ran->status == 0) return {};
    return fail(Errc::internal, std::string{"cannot add a rule to the firewall's chain "} + chain +
                                    ": " + ran->errors.substr(0, ran->errors.find('\n')));
}

template <class RuleOf>
Result<void> ensure_for_subnets(const BridgeOptions& bridge, const char* table, const char* chain,
                                RuleOf rule_of) {
    for (const std::string& subnet : {bridge.subnet, bridge.subnet_ipv6}) {
        if (subnet.empty()) continue;
        const bool ipv6 = subnet.contains(':');
        if (auto done = ensure_rule(ipv6, table, chain, rule_of(subnet)); !done) return done;
    }
    return {};
}

// firewalld rejects forwarded traffic in a table of its own, whatever iptables accepts. A zone that
// an operator has chosen for the bridge stays. firewall-cmd would start Python for each call.
Result<void> add_to_firewalld(const BridgeOptions& bridge) {
    const Folders folders = folders_in(system_folders);
    const auto busctl = find_plugin(folders, "busctl");
    if (!busctl || !find_plugin(folders, "firewall-cmd")) return {};
    const auto call = [&](const Words& method) {
        Words command{*busctl,
                      "--auto-start=no",
                      "call",
                      "org.fedoraproject.FirewallD1",
                      "/org/fedoraproject/FirewallD1",
                      "org.fedoraproject.FirewallD1.zone"};
        command.insert(command.end(), method.begin(), method.end());
        return drivers::run_to_end(std::move(command), "", Words{}, iptables_timeout)
            .value_or(drivers::ProgramOutput{1, "", "it does not answer"});
    };
    if (call({"getZoneOfInterface", "s", bridge.name}).output != "s \"\"\n") return {};
    const auto added = call({"addInterface", "ss", "trusted", bridge.name});
    if (added.status == 0) return {};
    return fail(Errc::internal,
                "firewalld blocks the bridge: " + added.errors.substr(0, added.errors.find('\n')) +
                    "; run `firewall-cmd --zone=trusted --add-interface=" + bridge.name + "`");
}

bool mentions(const std::string& chain, const std::string& text) { return chain.contains(text); }

}  // namespace

Result<void> accept_traffic_to(const BridgeOptions& bridge) {
    return ensure_for_subnets(bridge, "filter", admin_chain,
                              [&](const std::string& subnet) {
                                  return Words{"-o", bridge.name, "-d", subnet, "-j", "ACCEPT"};
                              })
        .and_then([&] { return add_to_firewalld(bridge); });
}

Result<void> masquerade_traffic_from(const BridgeOptions& bridge) {
    return ensure_for_subnets(bridge, "nat", "POSTROUTING", [&](const std::string& subnet) {
        return Words{"-s", subnet, "!", "-o", bridge.name, "-j", "MASQUERADE"};
    });
}

Result<FirewallRules> FirewallRules::read(bool ipv6) {
    FirewallRules rules;
    const struct {
        const char* table;
        const char* name;
        std::string* text;
    } chains[]{{"filter", "FORWARD", &rules.forward_},
               {"filter", "CNI-FORWARD", &rules.accepted_},
               {"nat", "POSTROUTING", &rules.postrouting_},
               {"nat", "PREROUTING", &rules.prerouting_},
               {"nat", "CNI-HOSTPORT-DNAT", &rules.mapped_}};
    for (const auto& chain : chains) {
        auto listed = run_iptables(ipv6, chain.table, "-S", chain.name);
        if (!listed) return tl::unexpected{listed.error()};
        *chain.text = std::move(listed->output);
    }
    return rules;
}

bool FirewallRules::forwards(const std::string& address) const {
    return mentions(forward_, "-j CNI-FORWARD") &&
           mentions(accepted_, std::string{"-j "} + admin_chain) &&
           mentions(accepted_, "-s " + address + "/");
}

// The plugins name the allocation in the comments of their rules.
bool FirewallRules::masquerades(const std::string& allocation) const {
    return mentions(postrouting_, allocation);
}

bool FirewallRules::maps_ports_of(const std::string& allocation) const {
    return mentions(prerouting_, "-j CNI-HOSTPORT-DNAT") && mentions(mapped_, allocation);
}

}  // namespace drover::network
