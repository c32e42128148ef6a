// One libcurl transfer of a probe: builds the request and interprets the outcome.
#pragma once

#include <curl/curl.h>

#include <array>
#include <memory>
#include <string>

#include "agent/client/checks/probe.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

struct WebRequest {
    struct FreeList {
        void operator()(curl_slist* list) const { ::curl_slist_free_all(list); }
    };
    using List = std::unique_ptr<curl_slist, FreeList>;

    CURL* handle{};
    List headers, route;
    std::string shown;  // the URL for messages, without the query, which may hold a secret

    // ---- the response

    bool is_answered{};  // at least one byte has arrived
    std::string body;    // only the start of the body
    std::size_t body_bytes{};
    std::string grpc_status, grpc_message;
    std::array<char, CURL_ERROR_SIZE> error{};
};

// Sets the options on the request's handle. An error names the check's field that cannot be sent.
[[nodiscard]] Result<void> prepare_web_request(WebRequest& request, const ProbeRequest& probe);

[[nodiscard]] client::ProbeResult result_of_web_request(const WebRequest& request,
                                                        const client::CheckTarget& target,
                                                        CURLcode end);

}  // namespace drover::agent
