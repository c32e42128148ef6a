// The routes that run commands in tasks: /v1/client/allocation/:id/exec, /v1/job/:id/action and
// /v1/job/:id/actions.
#pragma once

#include <string>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

void route_client_exec(const ExchangePtr& exchange, const std::string& allocation);
void route_job_action(const ExchangePtr& exchange, const std::string& job);
void route_job_actions(const ExchangePtr& exchange, const std::string& job);

}  // namespace drover::agent
