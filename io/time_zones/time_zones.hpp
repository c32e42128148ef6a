// The time zones of this machine's IANA database, as values.
#pragma once

#include <memory>
#include <string>

#include "engine/base/time_zone.hpp"
#include "io/os/path.hpp"

namespace drover::io {

// Every zone in the folder (or in $TZDIR, where that is set), from 1970 until 2100. Empty where
// there is no database: then jobs may name UTC only.
[[nodiscard]] TimeZones read_time_zones(const std::string& folder = os::time_zone_folder());
// Adds "Local": the zone that $TZ names, or else that of the file, or else UTC.
void add_local_zone(TimeZones& zones, const std::string& file = "/etc/localtime");
// Both, read once in a process.
[[nodiscard]] std::shared_ptr<const TimeZones> time_zones();

}  // namespace drover::io
