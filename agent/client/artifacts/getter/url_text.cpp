#include "agent/client/artifacts/getter/url_text.hpp"
#include "engine/base/percent_encoding.hpp"

#include <algorithm>
#include <cctype>

namespace drover::agent::fetch {

std::string decode_query(std::string_view text) {
    std::string blanks{text};
    std::ranges::replace(blanks, '+', ' ');
    return percent_decoded_leniently(blanks);
}

std::string escaped_url(const std::string& url) {
    const std::size_t query = std::min(url.find('?'), url.size());
    const std::size_t host = std::min(url.find("://") + 3, query);
    const std::size_t path = std::min(url.find('/', host), query);
    const std::size_t at = url.substr(0, path).rfind('@');
    const std::size_t user_end = at == std::string::npos ? host : std::max(at, host);
    return url.substr(0, host) +
           percent_encoded(url.substr(host, user_end - host), "%!$&'()*+,;=:") +
           url.substr(user_end, path - user_end) +
           percent_encoded(url.substr(path, query - path), "/%!$&'()*+,;=:@[]") + url.substr(query);
}

std::string name_in_url(const std::string& url) {
    const std::string plain = percent_decoded_leniently(url.substr(0, url.find('?')));
    std::string last = plain.substr(plain.rfind('/') + 1);
    const std::size_t scheme = plain.find("://");
    const bool is_host = scheme != std::string::npos && scheme + 2 == plain.rfind('/');
    const bool fine = !last.empty() && last != "." && last != ".." && !last.contains('\0');
    return fine && !is_host ? last : "artifact";
}

}  // namespace drover::agent::fetch
