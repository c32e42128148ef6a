// Converts services and checks to and from the JSON of Consul's agent API.
#pragma once

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/json.hpp"

namespace drover::consul_vault {

[[nodiscard]] std::string consul_check_id(const client::CheckTarget& target);
// Returns the request body for /v1/agent/service/register, including the service's checks.
[[nodiscard]] Json registration_of(const client::ServiceInstance& instance);
// Returns true if an entry of /v1/agent/services matches the registration. Checks are not compared.
[[nodiscard]] bool is_registered_as(const Json& listed, const Json& registration);
// Converts an entry of /v1/agent/checks to a probe result. `listed` is null if Consul does not have
// the check.
[[nodiscard]] client::ProbeResult result_of_check(const Json& listed);
// Returns the request body for /v1/agent/check/update.
[[nodiscard]] Json check_update(const client::ProbeResult& result);

}  // namespace drover::consul_vault
