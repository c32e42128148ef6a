#include "drivers/shared/container/runtime/runtime_address.hpp"

namespace drover::drivers {

std::optional<RuntimeAddress> RuntimeAddress::parse(std::string_view text) {
    constexpr std::string_view tcp = "tcp://";
    constexpr std::string_view local = "unix:";
    if (text.starts_with(tcp)) {
        text.remove_prefix(tcp.size());
        if (text.ends_with('/')) text.remove_suffix(1);
        const auto colon = text.rfind(':');
        const bool has_port = colon != std::string_view::npos && colon + 1 < text.size() &&
                              text.find_first_not_of("0123456789", colon + 1) == text.npos;
        if (!has_port || text.find_first_of("/@?# ") != text.npos) return std::nullopt;
        return RuntimeAddress{.host = (colon == 0 ? "127.0.0.1" : "") + std::string{text}};
    }
    // Nomad configurations write one, two or three slashes after the scheme.
    if (text.starts_with(local)) text.remove_prefix(local.size());
    const auto name = text.find_first_not_of('/');
    if (name == 0 || name == std::string_view::npos) return std::nullopt;
    return RuntimeAddress{.socket = std::string{text.substr(name - 1)}};
}

std::string RuntimeAddress::no_answer(std::string_view why) const {
    return "the container engine at " + (host.empty() ? socket : host) +
           " does not answer: " + std::string{why};
}

io::CurlRequest RuntimeAddress::request_for(const std::string& path) const {
    const std::string scheme = uses_tls() ? "https://" : "http://";
    return {.url = scheme + (host.empty() ? "engine" : host) + path,
            .user_agent = "",
            .connect_timeout = std::chrono::seconds{10},
            .unix_socket = host.empty() ? socket : "",
            .uses_proxy = false,
            .connection = {.reuse = io::CurlRequest::Reuse::always,
                           .sends_keepalives = false,
                           .abandons_dns_lookup = false},
            .tls = {.ca_file = authority, .cert_file = certificate, .key_file = key}};
}

}  // namespace drover::drivers
