// Reads the JSON that Nomad's tools write for a quota.
#pragma once

#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent {

// The file of `nomad quota init -json` has other keys than Nomad's API. This renames them, and
// moves those that can have no effect to `idle`.
void adapt_nomad_quota(schema::JsonValue& quota, std::vector<std::string>& idle);

}  // namespace drover::agent
