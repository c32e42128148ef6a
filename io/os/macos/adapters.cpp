// See io/os/generic/adapters.hpp. The speed of a link and the state of an IPv6 address stay
// unknown.
#include "io/os/generic/adapters.hpp"

#include <sys/socket.h>

#include <ifaddrs.h>
#include <net/if.h>
#include <net/route.h>
#include <netinet/in.h>
#include <sys/sysctl.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <memory>

#include "io/os/file.hpp"

namespace drover::os {
namespace {

// A mask has no family of its own, and ends after its last byte that is not zero.
IpBytes bytes_of(const sockaddr& address, bool v6) {
    const std::size_t offset =
        v6 ? offsetof(sockaddr_in6, sin6_addr) : offsetof(sockaddr_in, sin_addr);
    IpBytes bytes{};
    if (address.sa_len > offset)
        std::memcpy(bytes.data(), reinterpret_cast<const char*>(&address) + offset,
                    std::min<std::size_t>(address.sa_len - offset, v6 ? 16 : 4));
    return bytes;
}

Adapter::Address address_of(const ifaddrs& entry) {
    const bool v6 = entry.ifa_addr->sa_family == AF_INET6;
    Adapter::Address address{v6, bytes_of(*entry.ifa_addr, v6)};
    for (const std::uint8_t byte : bytes_of(*entry.ifa_netmask, v6))
        address.prefix_length += std::popcount(byte);
    return address;
}

unsigned flags_of(const ifaddrs& entry) {
    static_assert(interface_up == IFF_UP && interface_broadcast == IFF_BROADCAST &&
                  interface_loopback == IFF_LOOPBACK &&
                  interface_point_to_point == IFF_POINTOPOINT && interface_running == IFF_RUNNING);
    constexpr unsigned same = IFF_UP | IFF_BROADCAST | IFF_LOOPBACK | IFF_POINTOPOINT | IFF_RUNNING;
    return (entry.ifa_flags & same) |
           ((entry.ifa_flags & IFF_MULTICAST) != 0 ? interface_multicast : 0);
}

// Each message is followed by its destination. A scoped route serves only sockets that are bound to
// its interface.
void add_default_routes(std::vector<Adapter>& adapters) {
    std::array<int, 6> query{CTL_NET, PF_ROUTE, 0, AF_UNSPEC, NET_RT_FLAGS, RTF_GATEWAY};
    std::size_t size = 0;
    if (::sysctl(query.data(), query.size(), nullptr, &size, nullptr, 0) != 0) return;
    std::vector<char> table(size *= 2);  // it may grow meanwhile
    if (::sysctl(query.data(), query.size(), table.data(), &size, nullptr, 0) != 0) return;
    for (std::size_t at = 0; at + sizeof(rt_msghdr) + sizeof(sockaddr) <= size;) {
        const auto* const route = reinterpret_cast<const rt_msghdr*>(&table[at]);
        const auto& destination = *reinterpret_cast<const sockaddr*>(route + 1);
        if (route->rtm_msglen == 0) return;
        at += route->rtm_msglen;
        const bool v6 = destination.sa_family == AF_INET6;
        if ((route->rtm_flags & RTF_IFSCOPE) != 0 || bytes_of(destination, v6) != IpBytes{})
            continue;
        for (Adapter& adapter : adapters) {
            if (::if_nametoindex(adapter.name.c_str()) == route->rtm_index)
                adapter.gateways.push_back({v6, 0});
        }
    }
}

}  // namespace

Result<std::vector<Adapter>> list_adapters() {
    ifaddrs* entries = nullptr;
    if (::getifaddrs(&entries) != 0)
        return fail(Errc::internal, "cannot list network interfaces: " + error_text(errno));
    const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owned{entries, ::freeifaddrs};
    std::vector<Adapter> adapters;
    for (const ifaddrs* entry = entries; entry != nullptr; entry = entry->ifa_next) {
        if (adapters.empty() || adapters.back().name != entry->ifa_name)
            adapters.push_back({entry->ifa_name, flags_of(*entry)});
        if (entry->ifa_addr == nullptr || entry->ifa_netmask == nullptr) continue;
        if (entry->ifa_addr->sa_family == AF_INET || entry->ifa_addr->sa_family == AF_INET6)
            adapters.back().addresses.push_back(address_of(*entry));
    }
    add_default_routes(adapters);
    return adapters;
}

}  // namespace drover::os
