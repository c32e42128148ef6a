// Finds the node's network interface on Linux.
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

struct Address {
    std::string text;
    std::string cidr;
    int rank = 0;  // the lowest is advertised: IPv4, then IPv6, then what reaches only one link
};
constexpr int rank_max = 2;

template <class Mask>
int prefix_length(const Mask& mask) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(&mask);
    int length = 0;
    for (std::size_t i = 0; i < sizeof mask; ++i) length += std::popcount(bytes[i]);
    return length;
}

std::optional<Address> address_of(const ifaddrs& entry) {
    if (entry.ifa_addr == nullptr || entry.ifa_netmask == nullptr) return std::nullopt;
    std::array<char, INET6_ADDRSTRLEN> text{};
    Address address;
    int length = 0;
    if (entry.ifa_addr->sa_family == AF_INET) {
        const auto* ip = reinterpret_cast<const sockaddr_in*>(entry.ifa_addr);
        ::inet_ntop(AF_INET, &ip->sin_addr, text.data(), text.size());
        length = prefix_length(reinterpret_cast<const sockaddr_in*>(entry.ifa_netmask)->sin_addr);
        const auto* bytes = reinterpret_cast<const unsigned char*>(&ip->sin_addr);
        if (bytes[0] == 169 && bytes[1] == 254) address.rank = rank_max;
    } else if (entry.ifa_addr->sa_family == AF_INET6) {
        const auto* ip = reinterpret_cast<const sockaddr_in6*>(entry.ifa_addr);
        ::inet_ntop(AF_INET6, &ip->sin6_addr, text.data(), text.size());
        length = prefix_length(reinterpret_cast<const sockaddr_in6*>(entry.ifa_netmask)->sin6_addr);
        address.rank = IN6_IS_ADDR_LINKLOCAL(&ip->sin6_addr) ? rank_max : 1;
    } else {
        return std::nullopt;
    }
    address.text = text.data();
    address.cidr = address.text + "/" + std::to_string(length);
    return address;
}

// The first interface that is up, has an address and is no loopback; for hosts without a default
// route. The loopback serves when there is nothing else.
std::string any_device(const ifaddrs* entries) {
    std::string loopback;
    for (const ifaddrs* entry = entries; entry != nullptr; entry = entry->ifa_next) {
        const auto address = address_of(*entry);
        if (!address || address->rank == rank_max || (entry->ifa_flags & IFF_UP) == 0) continue;
        if ((entry->ifa_flags & IFF_LOOPBACK) == 0) return entry->ifa_name;
        loopback = entry->ifa_name;
    }
    return loopback;
}

// The best first. Those that reach one link only, or do not last, count where there is nothing
// else.
std::vector<Address> addresses_of(const ifaddrs* entries, const FingerprintOptions& options,
                                  const std::string& device) {
    std::vector<Address> addresses;
    for (const ifaddrs* entry = entries; entry != nullptr; entry = entry->ifa_next) {
        auto address = entry->ifa_name == device ? address_of(*entry) : std::nullopt;
        if (!address) continue;
        if (options.passing_addresses.contains(address->text)) address->rank = rank_max;
        if (options.prefers_ipv6 && address->rank < rank_max) address->rank = 1 - address->rank;
        addresses.push_back(std::move(*address));
    }
    std::ranges::stable_sort(addresses, {}, &Address::rank);
    if (!addresses.empty() && addresses.front().rank < rank_max)
        std::erase_if(addresses, [](const Address& one) { return one.rank == rank_max; });
    return addresses;
}

}  // namespace

NetworkInterface fingerprint_network(const FingerprintOptions& options,
                                     std::vector<std::string>& warnings) {
    NetworkInterface network;
    ifaddrs* entries = nullptr;
    if (::getifaddrs(&entries) != 0) {
        warnings.push_back("cannot list network interfaces: " + errno_text(errno));
        return network;
    }
    network.device = options.network_interface;
    if (network.device.empty()) {
        network.device = parse_default_route(read_file("/proc/net/route", 1U << 20U).value_or(""));
    }
    if (network.device.empty()) network.device = any_device(entries);
    for (const auto& address : addresses_of(entries, options, network.device)) {
        network.addresses.push_back(address.text);
        network.cidrs.push_back(address.cidr);
    }
    ::freeifaddrs(entries);
    const std::string device = "/sys/class/net/" + network.device;
    network.mac = line_of(device + "/address");
    const std::int64_t speed = number_in(device + "/speed");
    network.speed_mbits = options.network_speed_mbits > 0 ? options.network_speed_mbits
                          : speed > 0                     ? speed
                                                          : fallback_speed_mbits;
    if (network.addresses.empty()) {
        warnings.push_back("network interface \"" + network.device +
                           "\" has no address; set client.network_interface");
    }
    return network;
}

}  // namespace drover::drivers
