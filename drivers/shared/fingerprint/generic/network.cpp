// Finds the node's network interface among the adapters.
#include <algorithm>
#include <tuple>

#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "io/os/generic/adapters.hpp"

namespace drover::drivers {
namespace {

// Such an address reaches only one link, or does not last.
bool is_last_resort(const os::Adapter::Address& one) {
    return one.is_passing || (one.v6 ? one.bytes[0] == 0xfe && (one.bytes[1] & 0xc0U) == 0x80
                                     : one.bytes[0] == 169 && one.bytes[1] == 254);
}

}  // namespace

// The agent names the interface, unless the machine has only the loopback.
NetworkInterface fingerprint_network(const FingerprintOptions& options,
                                     std::vector<std::string>& warnings) {
    NetworkInterface network;
    network.device = options.network_interface;
    for (os::Adapter& adapter : os::list_adapters().value_or(std::vector<os::Adapter>{})) {
        if (network.device.empty() && (adapter.flags & os::interface_loopback) != 0)
            network.device = adapter.name;
        if (adapter.name != network.device) continue;
        network.mac = adapter.mac;
        network.speed_mbits = adapter.speed_mbits;
        std::ranges::stable_sort(adapter.addresses, {}, [&](const os::Adapter::Address& one) {
            return std::tuple{is_last_resort(one), one.v6 != options.prefers_ipv6};
        });
        for (const auto& one : adapter.addresses) {
            if (is_last_resort(one) && !is_last_resort(adapter.addresses.front())) break;
            network.addresses.push_back(os::ip_text(one.bytes, one.v6));
            network.cidrs.push_back(network.addresses.back() + "/" +
                                    std::to_string(one.prefix_length));
        }
    }
    if (options.network_speed_mbits > 0) network.speed_mbits = options.network_speed_mbits;
    if (network.speed_mbits == 0) network.speed_mbits = fallback_speed_mbits;
    if (network.addresses.empty()) {
        warnings.push_back("network interface \"" + network.device +
                           "\" has no address; set client.network_interface");
    }
    return network;
}

}  // namespace drover::drivers
