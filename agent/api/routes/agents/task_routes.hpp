// The routes that restart, signal or pause tasks, below /v1/client/allocation/:id.
#pragma once

#include <string>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

void route_client_tasks(const ExchangePtr& exchange, const std::string& allocation,
                        const std::string& what);

}  // namespace drover::agent
