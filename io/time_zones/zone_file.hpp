// A file of the IANA time zone database, as RFC 8536 describes it.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/time_zone.hpp"

namespace drover::io {

// What the zone's clocks show from 1970 until 2100. None where the bytes are no such file.
[[nodiscard]] std::optional<TimeZone> parse_zone_file(std::string_view bytes);

}  // namespace drover::io
