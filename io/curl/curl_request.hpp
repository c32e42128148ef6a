// An HTTP request for libcurl and its response, as values. The defaults suit a request to another
// service's API, whose response fits into memory.
#pragma once

#include <curl/curl.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::io {

struct Url {
    std::string scheme, host, port, path;

    // All parts are empty if the text is no URL.
    [[nodiscard]] static Url of(const std::string& text);
    [[nodiscard]] std::string origin() const { return scheme + "://" + host + ":" + port; }
};

struct CurlRequest {
    struct Tls {
        // Any of these three replaces the system's CA certificates.
        std::string ca_file{}, ca_path{}, ca_pem{};
        std::string cert_file{}, key_file{};
        bool verifies{true};
        // libcurl caches the system's CA file between connections only if this is false.
        bool reads_system_ca_directory{true};
    };
    enum class Reuse : std::uint8_t {
        // After a timeout in the loop, connections that are older may be dead too.
        until_timeout,
        always,
        never
    };
    struct Connection {
        // With HTTP/2, a connection outlives a request that has timed out or was cancelled.
        // CURL_HTTP_VERSION_NONE leaves the choice to libcurl.
        long http_version{CURL_HTTP_VERSION_1_1};
        Reuse reuse{Reuse::until_timeout};
        bool sends_keepalives{true};
        bool abandons_dns_lookup{true};  // cancelling does not wait for the resolver's thread
        bool skips_time_wait{};
        bool sends_no_request{};  // the transfer ends as soon as it is connected
    };

    std::string url{};                   // http or https
    Duration timeout{};                  // 0 means none
    std::size_t body_bytes_max{};        // a longer response ends with CURLE_WRITE_ERROR
    std::vector<std::string> headers{};  // "Name: value"
    std::optional<std::string> body{};
    std::string method{};              // empty means GET, or POST if there is a body
    std::string user_agent{"drover"};  // empty sends no such header
    bool is_path_literal{};            // "/./" and "/../" are sent as they are

    // ---- the route

    Duration connect_timeout{};  // 0 means that only `timeout` applies
    std::string unix_socket{};
    // `connect_to` is dialled in place of `rerouted`. Both are "host:port", and ":" matches all.
    std::string connect_to{}, rerouted{":"};
    bool uses_proxy{true};                             // the one that the environment names
    std::optional<std::string> hosts_without_proxy{};  // replaces the variable no_proxy
    long redirects_max{};
    bool redirects_to_http{};  // otherwise, only a redirect to https is followed
    Connection connection{};
    // HttpLoop limits the concurrent requests of each lane. The timeout starts when a request's
    // turn comes. Requests without a lane start at once.
    std::string lane{};

    // ---- authentication

    Tls tls{};
    std::string user_password{};  // "user:password"
    // This takes the place of `user_password` if the user's name may hold a colon.
    std::optional<std::pair<std::string, std::string>> user_and_password{};
    std::string aws_scope{};  // "REGION:SERVICE" signs the request with the user and the password

    // ---- streaming. These run inside libcurl, so they must not destroy or cancel the transfer.

    // Supplies the body of a POST in chunks, like read(2).
    std::function<std::ptrdiff_t(char* bytes, std::size_t size)> read_body{};
    // Receives each header line and each trailer line, with its line break.
    std::function<void(std::string_view line)> on_header{};
    // Receives the response's body, which is then neither kept nor limited. Returning false ends
    // the transfer with CURLE_WRITE_ERROR.
    std::function<bool(int status, std::string_view bytes)> on_body{};
};

struct CurlResponse {
    CURLcode code{};
    int status{};
    std::string body{};
    std::map<std::string, std::string> headers{};  // by lower-case name
    std::string location{};                        // the target of a redirect that was not followed
    std::string error{};                           // see CurlTransfer::error_text()
};

}  // namespace drover::io
