#include "io/os/path.hpp"

#include <fnmatch.h>

namespace drover::os {

bool is_absolute(std::string_view path) { return path.starts_with('/'); }

std::string with_slashes(std::string path) { return path; }

bool is_reserved_name(std::string_view /*name*/) { return false; }

bool matches_glob(const std::string& glob, const std::string& name) {
    return ::fnmatch(glob.c_str(), name.c_str(), 0) == 0;
}

std::string time_zone_folder() { return "/usr/share/zoneinfo"; }

std::string network_file(const std::string& name) { return "/etc/" + name; }

}  // namespace drover::os
