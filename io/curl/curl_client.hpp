// Sends HTTP requests whose responses fit into memory, with libcurl on a strand.
#pragma once

#include <curl/curl.h>
#include <atomic>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io/curl/curl_multi.hpp"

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
    };

    std::string url;  // http or https
    Duration timeout{};
    std::size_t body_bytes_max{};        // a longer response ends with CURLE_WRITE_ERROR
    std::vector<std::string> headers{};  // "Name: value"
    std::optional<std::string> body{};
    std::string method{};        // empty means GET, or POST if there is a body
    Duration connect_timeout{};  // 0 means that only `timeout` applies
    std::string user_password{}, unix_socket{};
    std::string connect_to{};  // "host:port" that is dialled in place of the URL's
    bool uses_proxy{true};     // the one that the environment names
    bool is_path_literal{};    // "/./" and "/../" are sent as they are
    long redirects_max{};      // redirects are followed only to https
    Tls tls{};
    // Requests of one lane share a concurrency limit. The timeout starts when a request's turn
    // comes. Requests without a lane start at once.
    std::string lane{};
    std::string aws_scope{};  // "REGION:SERVICE" signs the request with user_password
};

struct CurlResponse {
    CURLcode code{};
    int status{};
    std::string body{};
    std::map<std::string, std::string> headers{};  // by lower-case name
    std::string location{};                        // the target of a redirect that was not followed
};

// Use this class only on its strand, or after the strand has stopped. No function runs a callback
// before it returns.
class CurlClient {
public:
    using Ticket = std::uint64_t;  // 0 is no request
    using OnResponse = std::function<void(CurlResponse)>;

    // The strand must outlive this object.
    explicit CurlClient(Strand& strand, std::size_t requests_per_lane = 16);
    ~CurlClient();
    CurlClient(const CurlClient&) = delete;
    CurlClient& operator=(const CurlClient&) = delete;

    Ticket send(CurlRequest request, OnResponse on_response);
    void cancel(Ticket ticket);

private:
    struct Transfer;
    struct Lane {
        std::size_t running{};
        std::deque<Ticket> waiting;
    };

    void begin_waiting(const std::string& name);
    void finish(Ticket ticket, CURLcode code);

    const std::size_t requests_per_lane_;
    CurlMulti multi_;
    Ticket last_ticket_{};
    std::optional<Instant> timed_out_at_;  // older connections may be dead too, and are not reused
    std::map<Ticket, std::unique_ptr<Transfer>> transfers_;
    std::map<std::string, Lane> lanes_;
};

// Sends one request over a connection of its own, and blocks. The request ends with
// CURLE_ABORTED_BY_CALLBACK soon after `stopping` is set.
[[nodiscard]] CurlResponse send_and_wait(CurlRequest request, const std::atomic<bool>& stopping);

}  // namespace drover::io
