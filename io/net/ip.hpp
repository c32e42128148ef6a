// IP addresses and networks as values. Pure.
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
    std::array<std::uint8_t, 16> bytes{};  // in network order; an IPv4 address takes the first four

    // "10.0.0.1", "fd00::1"; no brackets, no port, no zone.
    [[nodiscard]] static std::optional<Ip> parse(const std::string& text);
    [[nodiscard]] std::string text() const;
    [[nodiscard]] int bits() const { return v6 ? 128 : 32; }
    [[nodiscard]] std::size_t size() const { return v6 ? 16 : 4; }

    [[nodiscard]] bool is_unspecified() const { return *this == Ip{v6, {}}; }
    [[nodiscard]] bool is_loopback() const;
    // Of use on one link only. An IPv6 one cannot even be dialled without naming the interface.
    [[nodiscard]] bool is_link_local() const;

    friend auto operator<=>(const Ip&, const Ip&) = default;
};

struct IpNetwork {
    Ip base;
    int length{};  // of the prefix, in bits

    // "10.0.0.0/8"; an address alone is a network of one.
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
