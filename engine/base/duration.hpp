// Parses and formats durations such as "5s", "1m30s", "2h0m0s", "250ms" and "17.25s".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"

namespace drover {

// Parses Go's duration syntax, including "-1.5s" and "0". Returns nullopt for other text and for
// durations over 292 years.
[[nodiscard]] std::optional<Duration> parse_duration(std::string_view text);
[[nodiscard]] std::string duration_text(Duration duration);

}  // namespace drover
