// Converts `connect` blocks to the JSON of Consul's API. Unset keys are left out, because an older
// Consul refuses those that it does not know.
#pragma once

#include <vector>

#include "engine/client/service_instance.hpp"
#include "engine/consul_vault/http.hpp"
#include "engine/consul_vault/json.hpp"
#include "engine/schema/job.pb.h"

namespace drover::consul_vault {

// Consul appends this to the ID of a service, for that of its sidecar.
inline constexpr const char* sidecar_suffix = "-sidecar-proxy";

void add_mesh_registration(const client::ServiceInstance& instance, Json& registration);

struct GatewayEntry {
    std::string cluster, space;
    Json body;  // for /v1/config
};
[[nodiscard]] std::vector<GatewayEntry> gateway_entries(const schema::Job& job);

}  // namespace drover::consul_vault
