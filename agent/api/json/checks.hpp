// The results of an allocation's health checks in Nomad's JSON format: an object with one member
// per check.
#pragma once

#include <vector>

#include "engine/client/service_instance.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue checks_json(const std::vector<client::CheckSummary>& checks);

}  // namespace drover::agent
