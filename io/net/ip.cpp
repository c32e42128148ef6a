#include "io/net/ip.hpp"

#include <algorithm>

#include "io/os/socket.hpp"

namespace drover::io {
namespace {

std::uint8_t mask_of_byte(int length, std::size_t at) {
    const int left = std::clamp(length - 8 * static_cast<int>(at), 0, 8);
    return static_cast<std::uint8_t>(0xff00U >> static_cast<unsigned>(left));
}

}  // namespace

std::optional<Ip> Ip::parse(const std::string& text) {
    for (const bool v6 : {false, true}) {
        if (const auto bytes = os::parse_ip(text, v6)) return Ip{v6, *bytes};
    }
    return std::nullopt;
}

std::string Ip::text() const { return os::ip_text(bytes, v6); }

bool Ip::is_loopback() const {
    if (!v6) return bytes[0] == 127;
    Ip one{true, {}};
    one.bytes[15] = 1;
    return *this == one;
}

bool Ip::is_link_local() const {
    return v6 ? bytes[0] == 0xfe && (bytes[1] & 0xc0U) == 0x80 : bytes[0] == 169 && bytes[1] == 254;
}

std::optional<IpNetwork> IpNetwork::parse(const std::string& text) {
    const auto slash = text.find('/');
    const auto base = Ip::parse(text.substr(0, slash));
    if (!base) return std::nullopt;
    if (slash == std::string::npos) return IpNetwork{*base, base->bits()};
    const std::string digits = text.substr(slash + 1);
    if (digits.empty() || digits.size() > 3 ||
        digits.find_first_not_of("0123456789") != std::string::npos) {
        return std::nullopt;
    }
    const int length = std::stoi(digits);
    if (length > base->bits()) return std::nullopt;
    return IpNetwork{*base, length};
}

bool IpNetwork::contains(const Ip& ip) const {
    return ip.v6 == base.v6 && IpNetwork{ip, length}.first() == first();
}

Ip IpNetwork::first() const {
    Ip ip = base;
    for (std::size_t i = 0; i < ip.size(); ++i) ip.bytes[i] &= mask_of_byte(length, i);
    return ip;
}

Ip IpNetwork::last() const {
    Ip ip = base;
    for (std::size_t i = 0; i < ip.size(); ++i) {
        ip.bytes[i] |= static_cast<std::uint8_t>(~mask_of_byte(length, i));
    }
    return ip;
}

}  // namespace drover::io
