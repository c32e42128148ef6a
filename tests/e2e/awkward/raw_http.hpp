// An HTTP client that sends arbitrary bytes. Drover's own client would reject the invalid requests
// that this test sends.
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace drover::agent::awkward {

using Pairs = std::vector<std::pair<std::string, std::string>>;

struct RawRequest {
    std::string method;
    std::vector<std::string> segments;  // path segments; percent-encoded on send, like the query
    Pairs query{};
    Pairs headers{};
    std::string body{};

    // Builds a request from an unencoded target such as "/v1/jobs?prefix=a".
    [[nodiscard]] static RawRequest of(std::string method, const std::string& target);
};

struct RawResponse {
    unsigned status{};  // 0 means that no response arrived
    bool timed_out{};
    std::string head{};
    std::string body{};  // empty if the response has no Content-Length
};

// Sends one request on a new connection to port 4646 of an IPv4 address.
[[nodiscard]] RawResponse send_raw(const std::string& address, const RawRequest& request,
                                   std::chrono::milliseconds timeout);

}  // namespace drover::agent::awkward
