// What the routes of host volumes and of CSI volumes share.
#pragma once

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// Nomad answers every refused change of a volume with 500.
void refuse_volume_change(const Exchange& exchange, const schema::Response& response);

// These lists share the paths /v1/volumes and /v1/plugins. The parameter `type` selects one.
void list_host_volumes(const ExchangePtr& exchange);
void list_csi_volumes(const ExchangePtr& exchange);
void list_csi_plugins(const ExchangePtr& exchange);

}  // namespace drover::agent
