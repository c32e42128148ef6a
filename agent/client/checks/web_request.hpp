// One libcurl transfer of a probe: builds the request and interprets the outcome.
#pragma once

#include <string>

#include "agent/client/checks/probe.hpp"
#include "engine/base/result.hpp"
#include "io/curl/curl_transfer.hpp"

namespace drover::agent {

// What a probe keeps of its exchange, for the verdict.
struct WebExchange {
    std::string shown;   // the URL for messages, without the query, which may hold a secret
    bool is_answered{};  // at least one byte has arrived
    std::string body;    // only the start of the body
    std::size_t body_bytes{};
    std::string grpc_status, grpc_message;
};

// The request's callbacks write to `exchange`. An error names the check's field that cannot be
// sent.
[[nodiscard]] Result<io::CurlRequest> web_request_for(const ProbeRequest& probe,
                                                      WebExchange& exchange);

[[nodiscard]] client::ProbeResult result_of_web_request(const io::CurlTransfer& transfer,
                                                        const WebExchange& exchange,
                                                        const client::CheckTarget& target,
                                                        CURLcode end);

}  // namespace drover::agent
