// The routes of CSI volumes, snapshots and plugins.
#pragma once

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

// `action` is what follows the ID in /v1/volume/csi/ID/ACTION, and may be empty.
void route_csi_volume(const ExchangePtr& exchange, const std::string& id,
                      const std::string& action);
void route_csi_snapshots(const ExchangePtr& exchange);
void list_csi_volumes(const ExchangePtr& exchange);
void list_external_volumes(const ExchangePtr& exchange);
void list_csi_plugins(const ExchangePtr& exchange);
void show_csi_plugin(const ExchangePtr& exchange, const std::string& id);

}  // namespace drover::agent
