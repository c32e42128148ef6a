// /v1/operator/rebalance and its plan.
#pragma once

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void route_rebalance(const ExchangePtr& exchange, const Rest& rest);

}  // namespace drover::agent
