// An HTTP client that sends any bytes. The project's own client rejects what this test must send.
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace drover::agent::awkward {

using Pairs = std::vector<std::pair<std::string, std::string>>;

struct RawRequest {
    std::string method;
    std::vector<std::string> segments;  // of the path; they and the query are encoded when sent
    Pairs query{};
    Pairs headers{};
    std::string body{};

    // From a target such as "/v1/jobs?prefix=a", in which nothing is encoded.
    [[nodiscard]] static RawRequest of(std::string method, const std::string& target);
};

struct RawAnswer {
    unsigned status{};  // 0: none came
    bool timed_out{};
    std::string head{};
    std::string body{};  // empty where the head states no length
};

// One connection for one request, to port 4646 of an IPv4 address.
[[nodiscard]] RawAnswer send_raw(const std::string& address, const RawRequest& request,
                                 std::chrono::milliseconds timeout);

// The parts between separators; an empty text has one.
[[nodiscard]] std::vector<std::string> split(const std::string& text, char separator);

}  // namespace drover::agent::awkward
