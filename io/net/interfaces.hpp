// Lists this machine's addresses and chooses the address to advertise.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "io/net/ip.hpp"

namespace drover::io {

struct InterfaceAddress {
    std::string device;
    unsigned flags{};  // the device's flags, such as os::interface_up
    Ip ip;
    int prefix_length{};
    // Whether this is a temporary, deprecated or tentative IPv6 address.
    bool passing{};

    friend auto operator<=>(const InterfaceAddress&, const InterfaceAddress&) = default;
};

struct DefaultRoute {
    std::string device;
    bool v6{};
    std::uint32_t metric{};
    std::optional<Ip> source;  // preferred source address, if the route has one

    friend auto operator<=>(const DefaultRoute&, const DefaultRoute&) = default;
};

struct Interfaces {
    std::vector<InterfaceAddress> addresses;   // sorted by interface index
    std::vector<DefaultRoute> default_routes;  // IPv4 first, then by metric

    friend bool operator==(const Interfaces&, const Interfaces&) = default;
};

[[nodiscard]] Result<Interfaces> read_interfaces();
// Whether IPv6 is available, so that one socket can listen on both address families.
[[nodiscard]] bool has_ipv6();

// The address families on which the listening socket accepts connections.
enum class Families : std::uint8_t { both, ipv4, ipv6_first };

struct ChosenAddress {
    Ip ip;
    std::string device;
    // Lists the other candidates if there is no default route, since the choice is then a guess.
    std::vector<Ip> others;
};
// Chooses an address of the device that has the default route, or else the first address that is
// neither loopback nor link-local. A link-local IPv4 address is the last resort. Returns nullopt if
// no address qualifies.
[[nodiscard]] std::optional<ChosenAddress> choose_address(const Interfaces& interfaces,
                                                          Families families);

// Returns the interface state to use after a change, or nullopt if there is currently no address to
// advertise. Replacing an address briefly removes the default route too, so the previous default
// routes are kept while there are none.
[[nodiscard]] std::optional<Interfaces> settled(const Interfaces& before, Interfaces now);

}  // namespace drover::io
