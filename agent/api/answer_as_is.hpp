// For the few answers whose status or headers Exchange has no method for.
#pragma once

#include <string>
#include <utility>

#include "agent/api/exchange.hpp"

namespace drover::agent {

inline void answer_as_is(const Exchange& exchange, unsigned status, std::string body,
                         io::HttpFields headers) {
    for (const auto& [name, value] : exchange.backend().config().http_api_response_headers)
        headers.emplace_back(name, value);
    exchange.responder().respond({status, std::move(headers), std::move(body)});
}

}  // namespace drover::agent
