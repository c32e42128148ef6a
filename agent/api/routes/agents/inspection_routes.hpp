// What the routes that inspect an agent or a node share.
#pragma once

#include "agent/api/routes/routes.hpp"
#include "agent/streams/inspector.hpp"

namespace drover::agent {

// The inspector is always set, because the agent starts it before the API.
[[nodiscard]] inline Inspector& inspector_of(const Exchange& exchange) {
    return *exchange.backend().inspector;
}

// Responds with 404 and the text `unknown` if a server reports that the node does not exist.
// Otherwise calls `then`, even if no server responds.
void unless_node_is_unknown(const ExchangePtr& exchange, const Uuid& node, std::string unknown,
                            std::function<void()> then);

}  // namespace drover::agent
