#include "io/os/generic/adapters.hpp"

#include "io/os/windows/win32.hpp"

#include <iphlpapi.h>
#include <ws2tcpip.h>

#include <cstring>

namespace drover::os {
namespace {

unsigned flags_of(const IP_ADAPTER_ADDRESSES& adapter) {
    const bool is_tunnel = adapter.IfType == IF_TYPE_PPP || adapter.IfType == IF_TYPE_TUNNEL;
    return (adapter.OperStatus == IfOperStatusUp ? interface_up | interface_running : 0) |
           (adapter.IfType == IF_TYPE_SOFTWARE_LOOPBACK ? interface_loopback
            : is_tunnel ? interface_point_to_point
                        : interface_broadcast | interface_multicast);
}

std::string mac_of(const IP_ADAPTER_ADDRESSES& adapter) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string mac;
    for (ULONG i = 0; i < adapter.PhysicalAddressLength; ++i) {
        if (i > 0) mac += ':';
        mac += {digits[adapter.PhysicalAddress[i] >> 4U], digits[adapter.PhysicalAddress[i] & 15U]};
    }
    return mac;
}

Adapter::Address address_of(const IP_ADAPTER_UNICAST_ADDRESS& entry) {
    const sockaddr* const raw = entry.Address.lpSockaddr;
    Adapter::Address address{raw->sa_family == AF_INET6, {}, entry.OnLinkPrefixLength};
    if (address.v6) {
        std::memcpy(address.bytes.data(), &reinterpret_cast<const sockaddr_in6*>(raw)->sin6_addr,
                    16);
        address.is_passing =
            entry.DadState != IpDadStatePreferred || entry.SuffixOrigin == IpSuffixOriginRandom;
    } else {
        std::memcpy(address.bytes.data(), &reinterpret_cast<const sockaddr_in*>(raw)->sin_addr, 4);
    }
    return address;
}

Adapter adapter_of(const IP_ADAPTER_ADDRESSES& entry) {
    Adapter adapter{to_utf8(entry.FriendlyName), flags_of(entry), mac_of(entry)};
    if (entry.TransmitLinkSpeed != UINT64_MAX)
        adapter.speed_mbits = static_cast<std::int64_t>(entry.TransmitLinkSpeed / 1'000'000);
    for (const auto* one = entry.FirstUnicastAddress; one != nullptr; one = one->Next)
        adapter.addresses.push_back(address_of(*one));
    for (const auto* one = entry.FirstGatewayAddress; one != nullptr; one = one->Next) {
        const bool v6 = one->Address.lpSockaddr->sa_family == AF_INET6;
        adapter.gateways.push_back({v6, v6 ? entry.Ipv6Metric : entry.Ipv4Metric});
    }
    return adapter;
}

}  // namespace

Result<std::vector<Adapter>> list_adapters() {
    constexpr ULONG wanted = GAA_FLAG_INCLUDE_GATEWAYS | GAA_FLAG_SKIP_ANYCAST |
                             GAA_FLAG_SKIP_MULTICAST | GAA_FLAG_SKIP_DNS_SERVER;
    std::vector<IP_ADAPTER_ADDRESSES> room;
    ULONG size = 16 << 10, error = ERROR_BUFFER_OVERFLOW;
    while (error == ERROR_BUFFER_OVERFLOW) {
        room.resize(size / sizeof room[0] + 1);
        error = ::GetAdaptersAddresses(AF_UNSPEC, wanted, nullptr, room.data(), &size);
    }
    std::vector<Adapter> adapters;
    if (error == ERROR_NO_DATA) return adapters;
    if (error != ERROR_SUCCESS) return fail_windows(error, "cannot list network interfaces");
    for (const auto* one = room.data(); one != nullptr; one = one->Next)
        adapters.push_back(adapter_of(*one));
    return adapters;
}

}  // namespace drover::os
