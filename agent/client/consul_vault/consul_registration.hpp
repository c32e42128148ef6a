// A service and its checks in the words of Consul's agent API.
#pragma once

#include "agent/client/consul_vault/http_loop.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent::external {

[[nodiscard]] std::string consul_check_id(const client::CheckTarget& target);
// The body of /v1/agent/service/register, with its checks.
[[nodiscard]] Json registration_of(const client::ServiceInstance& instance);
// Whether an entry of /v1/agent/services says what the registration does, checks aside.
[[nodiscard]] bool is_registered_as(const Json& listed, const Json& registration);
// Of an entry of /v1/agent/checks, which is null for a check that Consul does not have.
[[nodiscard]] client::ProbeResult result_of_check(const Json& listed);
// The body of /v1/agent/check/update.
[[nodiscard]] Json check_update(const client::ProbeResult& result);

}  // namespace drover::agent::external
