// /v1/quotas, /v1/quota-usages and /v1/quota.
#pragma once

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void route_quotas(const ExchangePtr& exchange, const Rest& rest);
void route_quota_usages(const ExchangePtr& exchange, const Rest& rest);
void route_quota(const ExchangePtr& exchange, const Rest& rest);

}  // namespace drover::agent
