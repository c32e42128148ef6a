// Sends a response with an arbitrary status and headers, for the few cases that Exchange has no
// method for.
#pragma once

#include <string>
#include <utility>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

inline void answer_as_is(const Exchange& exchange, unsigned status, std::string body,
                         io::HttpFields headers) {
    exchange.responder().respond({status, std::move(headers), std::move(body)});
}

}  // namespace drover::agent
