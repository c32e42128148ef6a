// Converts the URL of a view into a request to the servers. GET and the WebSocket both use it.
#pragma once

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// The request has the exchange's token. `handled` names parameters that the caller reads itself.
[[nodiscard]] Result<std::shared_ptr<schema::Request>> view_request(
    const Exchange& exchange, std::string_view view, io::HttpFields parameters,
    std::initializer_list<std::string_view> handled = {});

}  // namespace drover::agent
