// Reports how many cases each check has judged, and how many of them its excuses have let pass.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"
#include "sim/world/kernel/tally.hpp"

namespace drover::sim {

[[nodiscard]] std::string checks_as_text(const Tally& tally);
[[nodiscard]] schema::JsonValue checks_as_json(const Tally& tally);

}  // namespace drover::sim
