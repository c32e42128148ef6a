// Writes the configuration entries of a job's Connect gateways to Consul, before the job is
// registered.
#pragma once

#include "agent/config/config.hpp"
#include "agent/server/keyring/blocking_requests.hpp"

namespace drover::agent::secrets {

[[nodiscard]] bool may_have_gateway_entries(const Config& config, const schema::Request& request);
// Blocks. Nothing is written unless the engine would accept the request from its sender.
[[nodiscard]] Result<void> write_gateway_entries(const Config& config, BlockingRequests& requests,
                                                 const schema::Request& request);

}  // namespace drover::agent::secrets
