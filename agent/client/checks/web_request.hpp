// One transfer of libcurl for a probe: how it is asked for, and what its end means.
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
    std::string shown;  // for messages; without the query, which may hold a secret

    // ---- what has come

    bool is_answered{};  // by any byte
    std::string body;    // its beginning
    std::size_t body_bytes{};
    std::string grpc_status, grpc_message;
    std::array<char, CURL_ERROR_SIZE> error{};
};

// Sets the options of the request's handle. The error names what cannot be sent.
[[nodiscard]] Result<void> prepare_web_request(WebRequest& request, const ProbeOrder& order);

[[nodiscard]] client::ProbeResult judge_web_request(const WebRequest& request,
                                                    const client::CheckTarget& target,
                                                    CURLcode end);

}  // namespace drover::agent
