// Converts services and checks to and from the JSON of Consul's agent API.
#pragma once

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/json.hpp"
#include "engine/schema/job.pb.h"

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

// ---- mesh_json.cpp

// Consul appends this to the ID of a service, for that of its sidecar.
inline constexpr const char* sidecar_suffix = "-sidecar-proxy";

void add_mesh_registration(const client::ServiceInstance& instance, Json& registration);
// Returns the ID that Consul gives to the check of whether the service's sidecar listens.
[[nodiscard]] std::string sidecar_check_id(const std::string& instance_id);
[[nodiscard]] bool has_sidecar_check(const Json& registration);

struct GatewayEntry {
    std::string cluster, space, partition;
    Json body;  // for /v1/config
};
[[nodiscard]] std::vector<GatewayEntry> gateway_entries(const schema::Job& job);

}  // namespace drover::consul_vault
