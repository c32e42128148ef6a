// The lists that share the paths /v1/volumes and /v1/plugins. The parameter `type` selects one.
#pragma once

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

void list_host_volumes(const ExchangePtr& exchange);
void list_csi_volumes(const ExchangePtr& exchange);
void list_csi_plugins(const ExchangePtr& exchange);

}  // namespace drover::agent
