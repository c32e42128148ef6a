// Reports how many cases each check has judged, how many of them its excuses have let pass,
// and which cases it has left out.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"
#include "sim/world/kernel/tally.hpp"

namespace drover::sim {

[[nodiscard]] std::string checks_as_text(const Tally& tally);
[[nodiscard]] schema::JsonValue checks_as_json(const Tally& tally);

// Both name the checks that were sampled or off. They are empty if every case was judged.
[[nodiscard]] std::string omissions_as_text(const Tally& tally);
[[nodiscard]] schema::JsonValue omissions_as_json(const Tally& tally);

// A child process hands its omissions to its parent as one line of numbers.
[[nodiscard]] std::string omissions_line(const Tally& tally);
void add_omissions(Tally& tally, const std::string& line);

}  // namespace drover::sim
