// The rule that a time zone follows once its listed changes are over, as POSIX writes it in TZ:
// CET-1CEST,M3.5.0,M10.5.0/3.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/time_zone.hpp"

namespace drover::io {

// The changes of every year from `first_year` to `last_year`, in order; one, at the beginning of
// the first year, where the clock stays as it is. None where the text is no such rule.
[[nodiscard]] std::optional<TimeZone> changes_by_rule(std::string_view rule, int first_year,
                                                      int last_year);

}  // namespace drover::io
