#include "drivers/shared/container/runtime/runtime_address.hpp"

#include <curl/curl.h>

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

void RuntimeAddress::direct(void* handle, const std::string& path) const {
    constexpr long connect_timeout_ms = 10'000;
    const std::string scheme = uses_tls() ? "https://" : "http://";
    const std::string url = scheme + (host.empty() ? "engine" : host) + path;
    ::curl_easy_setopt(handle, CURLOPT_URL, url.c_str());
    if (host.empty()) ::curl_easy_setopt(handle, CURLOPT_UNIX_SOCKET_PATH, socket.c_str());
    ::curl_easy_setopt(handle, CURLOPT_PROXY, "");  // ignore proxy variables in the environment
    ::curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms);
    ::curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
    if (!authority.empty()) {
        ::curl_easy_setopt(handle, CURLOPT_CAINFO, authority.c_str());
        ::curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);  // do not trust the system's CAs
    }
    if (!certificate.empty()) ::curl_easy_setopt(handle, CURLOPT_SSLCERT, certificate.c_str());
    if (!key.empty()) ::curl_easy_setopt(handle, CURLOPT_SSLKEY, key.c_str());
}

}  // namespace drover::drivers
