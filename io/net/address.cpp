// Network addresses as text.
#include "io/net/address.hpp"

#include "io/net/ip.hpp"

namespace drover::io {

Result<HostPort> split_address(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    HostPort parts;
    if (colon != std::string::npos) {
        parts.host = text.substr(0, colon);
        parts.port = text.substr(colon + 1);
    }
    if (parts.host.size() > 2 && parts.host.front() == '[' && parts.host.back() == ']') {
        parts.host = parts.host.substr(1, parts.host.size() - 2);
    } else if (parts.host.find(':') != std::string::npos) {
        parts.host.clear();  // an IPv6 address without brackets
    }
    const bool number = !parts.port.empty() && parts.port.size() <= 5 &&
                        parts.port.find_first_not_of("0123456789") == std::string::npos &&
                        std::stoul(parts.port) <= 65535;
    if (parts.host.empty() || !number) {
        return fail(Errc::invalid_argument,
                    "address \"" + text + "\": expected host:port or [IPv6]:port");
    }
    return parts;
}

std::string join_address(const std::string& host, std::uint16_t port) {
    const bool bracketed = host.find(':') != std::string::npos;
    return (bracketed ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

Result<std::string> complete_address(const std::string& text, std::uint16_t port) {
    if (Ip::parse(text)) return join_address(text, port);
    const bool bracketed = text.size() > 2 && text.front() == '[' && text.back() == ']';
    if (bracketed && Ip::parse(text.substr(1, text.size() - 2)))
        return text + ":" + std::to_string(port);
    const bool plain = !text.empty() && text.find_first_of(":/[] \t\"") == std::string::npos;
    if (plain) return join_address(text, port);
    const auto parts = split_address(text);
    // A name with anything else in it, such as a scheme, is none.
    if (parts && parts->host.find_first_of("/[] \t\"") == std::string::npos) return text;
    return fail(
        Errc::invalid_argument,
        "address \"" + text + "\": write host, host:port, an IPv6 address, or [IPv6 address]:port");
}

}  // namespace drover::io
