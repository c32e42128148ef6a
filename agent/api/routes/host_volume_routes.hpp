// The routes of dynamic host volumes. volume_routes.cpp dispatches to them.
#pragma once

#include <string>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// `name` is a volume's ID, "create" or "register".
void route_host_volume(const ExchangePtr& exchange, const std::string& name);
void list_host_volumes(const ExchangePtr& exchange);
void list_volume_claims(const ExchangePtr& exchange);
void delete_volume_claim(const ExchangePtr& exchange, const std::string& id);

}  // namespace drover::agent
