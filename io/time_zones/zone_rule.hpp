// Expands a POSIX TZ rule, such as CET-1CEST,M3.5.0,M10.5.0/3. A time zone follows this rule after
// its last explicit transition.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/time_zone.hpp"

namespace drover::io {

// Returns the transitions from `first_year` to `last_year`, in order. A rule without daylight
// saving time yields one entry at the start of `first_year`. Returns nullopt if the rule is
// invalid.
[[nodiscard]] std::optional<TimeZone> changes_by_rule(std::string_view rule, int first_year,
                                                      int last_year);

}  // namespace drover::io
