// The syntax of this system's paths. Drover writes forward slashes on every system.
#pragma once

#include <string>
#include <string_view>

namespace drover::os {

[[nodiscard]] bool is_absolute(std::string_view path);
// Replaces the system's other separator, if it has one.
[[nodiscard]] std::string with_slashes(std::string path);
// Whether a component of a path means something other than a file of that name. On Windows such
// names are "a\b", "a:b", "a." and "NUL". The components "." and ".." do not count.
[[nodiscard]] bool is_reserved_name(std::string_view name);
// Matches as the system's shell does. Windows ignores the case, and knows only * and ?.
[[nodiscard]] bool matches_glob(const std::string& glob, const std::string& name);

// The folder of the IANA time zone database.
[[nodiscard]] std::string time_zone_folder();
// The path of a network configuration file, such as "hosts".
[[nodiscard]] std::string network_file(const std::string& name);

}  // namespace drover::os
