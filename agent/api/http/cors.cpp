// Computes CORS headers and checks the origin of web sockets. See cors.hpp.
#include "agent/api/http/cors.hpp"

#include <strings.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace drover::agent {
namespace {

bool is_shared_across_origins(const io::HttpRequest& request) {
    constexpr std::array<std::string_view, 5> of_clients{"fs", "stats", "allocation", "metadata",
                                                         "identity"};
    const auto& segments = request.segments;
    if (segments.size() < 2 || segments[0] != "v1") return false;
    if (segments[1] == "var" || segments[1] == "vars") return true;
    return segments.size() > 2 && segments[1] == "client" &&
           std::ranges::count(of_clients, segments[2]) != 0;
}

bool may_cross_origins(const io::HttpRequest& request, std::string_view method) {
    if (method == "GET" || method == "HEAD") return true;
    return request.segments[1] == "var" && (method == "PUT" || method == "DELETE");
}

const std::string* announced_method(const io::HttpRequest& request) {
    if (request.method != "OPTIONS") return nullptr;
    return io::find_header(request.headers, "Access-Control-Request-Method");
}

}  // namespace

bool is_preflight(const io::HttpRequest& request) {
    return announced_method(request) != nullptr && is_shared_across_origins(request);
}

io::HttpFields cross_origin_headers(const io::HttpRequest& request) {
    if (!is_shared_across_origins(request)) return {};
    io::HttpFields headers{{"Vary", "Origin"}};
    if (io::find_header(request.headers, "Origin") == nullptr) return headers;
    const std::string* const announced = announced_method(request);
    if (!may_cross_origins(request, announced != nullptr ? *announced : request.method))
        return headers;
    headers.emplace_back("Access-Control-Allow-Origin", "*");
    headers.emplace_back("Access-Control-Allow-Credentials", "true");
    if (announced == nullptr) return headers;
    headers.emplace_back("Access-Control-Allow-Methods", *announced);
    if (const auto* names = io::find_header(request.headers, "Access-Control-Request-Headers"))
        headers.emplace_back("Access-Control-Allow-Headers", *names);
    return headers;
}

bool is_foreign_web_socket(const io::HttpRequest& request) {
    const std::string* const origin = io::find_header(request.headers, "Origin");
    if (origin == nullptr || io::find_header(request.headers, "Upgrade") == nullptr) return false;
    const bool opens_one = std::ranges::any_of(request.headers, [](const auto& header) {
        return ::strcasecmp(header.first.c_str(), "Upgrade") == 0 &&
               !std::ranges::search(header.second, std::string_view{"websocket"}, {},
                                    [](unsigned char c) { return std::tolower(c); })
                    .empty();
    });
    if (!opens_one) return false;
    const std::string* const host = io::find_header(request.headers, "Host");
    const std::size_t scheme_end = origin->find("://");
    if (host == nullptr || scheme_end == std::string::npos) return true;
    const std::size_t begin = scheme_end + 3;
    const std::string named = origin->substr(begin, origin->find('/', begin) - begin);
    return ::strcasecmp(named.c_str(), host->c_str()) != 0;
}

}  // namespace drover::agent
