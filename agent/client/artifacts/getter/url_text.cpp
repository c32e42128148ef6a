// See url_text.hpp.
#include "agent/client/artifacts/getter/url_text.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace drover::agent::fetch {

std::string decode_path(std::string_view text) {
    std::string out;
    for (std::size_t at = 0; at < text.size(); ++at) {
        unsigned byte = 0;
        const bool escape = text[at] == '%' && at + 2 < text.size();
        if (escape && std::from_chars(text.data() + at + 1, text.data() + at + 3, byte, 16).ptr ==
                          text.data() + at + 3) {
            out += static_cast<char>(byte);
            at += 2;
        } else {
            out += text[at];
        }
    }
    return out;
}

std::string decode_query(std::string_view text) {
    std::string blanks{text};
    std::ranges::replace(blanks, '+', ' ');
    return decode_path(blanks);
}

std::string percent_encode(std::string_view text, std::string_view plain) {
    constexpr std::string_view hex = "0123456789ABCDEF", unreserved = "-_.~";
    std::string out;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || unreserved.find(c) != std::string_view::npos ||
            plain.find(c) != std::string_view::npos) {
            out += c;
        } else {
            out += '%';
            out += hex[byte >> 4U];
            out += hex[byte & 15U];
        }
    }
    return out;
}

std::string escaped_url(const std::string& url) {
    const std::size_t query = std::min(url.find('?'), url.size());
    const std::size_t host = std::min(url.find("://") + 3, query);
    const std::size_t path = std::min(url.find('/', host), query);
    const std::size_t at = url.substr(0, path).rfind('@');
    const std::size_t user_end = at == std::string::npos ? host : std::max(at, host);
    return url.substr(0, host) +
           percent_encode(url.substr(host, user_end - host), "%!$&'()*+,;=:") +
           url.substr(user_end, path - user_end) +
           percent_encode(url.substr(path, query - path), "/%!$&'()*+,;=:@[]") + url.substr(query);
}

std::string name_in_url(const std::string& url) {
    const std::string plain = decode_path(url.substr(0, url.find('?')));
    std::string last = plain.substr(plain.rfind('/') + 1);
    const std::size_t scheme = plain.find("://");
    const bool is_host = scheme != std::string::npos && scheme + 2 == plain.rfind('/');
    const bool fine =
        !last.empty() && last != "." && last != ".." && last.find('\0') == std::string::npos;
    return fine && !is_host ? last : "artifact";
}

std::string lower_case(std::string text) {
    for (char& c : text) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return text;
}

}  // namespace drover::agent::fetch
