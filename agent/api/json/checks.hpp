// The results of an allocation's checks in Nomad's form: an object with a member for each check.
#pragma once

#include <vector>

#include "engine/client/service_instance.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue checks_json(const std::vector<client::CheckSummary>& checks);

}  // namespace drover::agent
