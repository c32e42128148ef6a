// Parses a TZif file (RFC 8536) of the IANA time zone database.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/time_zone.hpp"

namespace drover::io {

// Returns the zone's UTC offsets from 1970 until 2100, or nullopt if the file is invalid.
[[nodiscard]] std::optional<TimeZone> parse_zone_file(std::string_view bytes);

}  // namespace drover::io
