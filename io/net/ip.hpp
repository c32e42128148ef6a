// Value types for IP addresses and networks. No I/O.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace drover::io {

struct Ip {
    bool v6{};
    std::array<std::uint8_t, 16> bytes{};  // network byte order; IPv4 uses the first four bytes

    // Parses "10.0.0.1" or "fd00::1". Brackets, ports and zones are not accepted.
    [[nodiscard]] static std::optional<Ip> parse(const std::string& text);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] int bits() const { return v6 ? 128 : 32; }
    [[nodiscard]] std::size_t size() const { return v6 ? 16 : 4; }

    [[nodiscard]] bool is_unspecified() const { return *this == Ip{v6, {}}; }
    [[nodiscard]] bool is_loopback() const;
    // A link-local address is valid on one link only. Dialing an IPv6 one requires an interface
    // name.
    [[nodiscard]] bool is_link_local() const;

    friend auto operator<=>(const Ip&, const Ip&) = default;
};

struct IpNetwork {
    Ip base;
    int length{};  // prefix length in bits

    // Parses "10.0.0.0/8". An address without a prefix length is a single-host network.
    [[nodiscard]] static std::optional<IpNetwork> parse(const std::string& text);
    [[nodiscard]] std::string text() const { return base.text() + "/" + std::to_string(length); }
    [[nodiscard]] bool contains(const Ip& ip) const;
    [[nodiscard]] bool contains(const IpNetwork& other) const {
        return other.length >= length && contains(other.base);
    }
    [[nodiscard]] Ip first() const;
    [[nodiscard]] Ip last() const;
};

}  // namespace drover::io
