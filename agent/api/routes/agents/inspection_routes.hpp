// The routes that inspect an agent: either this agent, or the one that `node_id` or `server_id`
// names.
#pragma once

#include "agent/api/routes/routes.hpp"
#include "agent/streams/inspector.hpp"

namespace drover::agent {

void route_metrics(const ExchangePtr& exchange, const Rest& rest);     // /v1/metrics
void route_monitor(const ExchangePtr& exchange, const Rest& rest);     // /v1/agent/monitor…
void route_host(const ExchangePtr& exchange, const Rest& rest);        // /v1/agent/host
void route_profile(const ExchangePtr& exchange, const Rest& rest);     // /v1/agent/pprof/…
void route_node_meta(const ExchangePtr& exchange, const Rest& rest);   // /v1/client/metadata
void route_self(const ExchangePtr& exchange, const Rest& rest);        // /v1/agent/self
void route_servers(const ExchangePtr& exchange, const Rest& rest);     // /v1/agent/servers
void route_schedulers(const ExchangePtr& exchange, const Rest& rest);  // /v1/agent/schedulers…

// The inspector is always set, because the agent starts it before the API.
[[nodiscard]] inline Inspector& inspector_of(const Exchange& exchange) {
    return *dynamic_cast<Inspectable&>(exchange.backend()).inspector;
}

// Responds with 404 and the text `unknown` if a server reports that the node does not exist.
// Otherwise calls `then`, even if no server responds.
void unless_node_is_unknown(const ExchangePtr& exchange, const Uuid& node, std::string unknown,
                            std::function<void()> then);

}  // namespace drover::agent
