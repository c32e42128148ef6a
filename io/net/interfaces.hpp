// This machine's addresses, and which of them others are told.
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
    unsigned flags{};  // IFF_UP and the like, of the device
    Ip ip;
    int prefix_length{};
    // Not for long, or not yet: an IPv6 address that is temporary, deprecated or still being
    // probed.
    bool passing{};

    friend auto operator<=>(const InterfaceAddress&, const InterfaceAddress&) = default;
};

struct DefaultRoute {
    std::string device;
    bool v6{};
    std::uint32_t metric{};
    std::optional<Ip> source;  // where the route names one

    friend auto operator<=>(const DefaultRoute&, const DefaultRoute&) = default;
};

struct Interfaces {
    std::vector<InterfaceAddress> addresses;   // by device, in the order of the kernel's numbers
    std::vector<DefaultRoute> default_routes;  // IPv4 first, then by metric

    friend bool operator==(const Interfaces&, const Interfaces&) = default;
};

[[nodiscard]] Result<Interfaces> read_interfaces();
// Whether one socket can listen for both families.
[[nodiscard]] bool has_ipv6();

// What others can dial by the socket that listens.
enum class Families : std::uint8_t { both, ipv4, ipv6_first };

struct Chosen {
    Ip ip;
    std::string device;
    // Without a default route the choice is a guess: those that would have served as well.
    std::vector<Ip> others;
};
// Of the device with the default route, else the first that is neither loopback nor link-local; a
// link-local IPv4 address where there is nothing else. None: this machine has a loopback at most.
[[nodiscard]] std::optional<Chosen> choose_address(const Interfaces& interfaces, Families families);

// What to go by after a change. An address that is replaced takes the default route along, and both
// come back: until then its device counts as having it. None: there is no address to tell now.
[[nodiscard]] std::optional<Interfaces> settled(const Interfaces& before, Interfaces now);

}  // namespace drover::io
