#include "io/time_zones/time_zones.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

#include "io/os/file_status.hpp"
#include "io/time_zones/zone_file.hpp"

namespace drover::io {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t file_size_max = std::size_t{1} << 20;

std::string read_file(const fs::path& path, std::size_t size) {
    std::ifstream file{path, std::ios::binary};
    std::string bytes(std::min(size, file_size_max), '\0');
    file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    bytes.resize(static_cast<std::size_t>(file.gcount()));
    return bytes;
}

}  // namespace

TimeZones read_time_zones(const std::string& folder) {
    const char* const told = std::getenv("TZDIR");
    const fs::path root = told != nullptr ? told : folder;
    TimeZones zones;
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> names;  // by file
    std::error_code error;
    fs::recursive_directory_iterator at{root, error};
    for (; !error && at != fs::recursive_directory_iterator{}; at.increment(error)) {
        const std::string name = at->path().lexically_relative(root).generic_string();
        const auto file = os::status_of(at->path().string());
        if (!file) continue;
        if (file->is_directory()) {
            // The same zones again, without and with leap seconds.
            if (name == "posix" || name == "right") at.disable_recursion_pending();
            continue;
        }
        // Every fourth name is only a link to another zone's file.
        const auto [known, is_new] = names.emplace(std::pair{file->device, file->inode}, name);
        if (!is_new) {
            if (const auto zone = zones.find(known->second); zone != zones.end())
                zones.emplace(name, zone->second);
            continue;
        }
        if (auto zone =
                parse_zone_file(read_file(at->path(), static_cast<std::size_t>(file->size))))
            zones.emplace(name, *zone);
    }
    return zones;
}

void add_local_zone(TimeZones& zones, const std::string& file) {
    const char* const variable = std::getenv("TZ");
    std::string name = variable != nullptr ? variable : file;
    if (name.starts_with(':')) name.erase(0, 1);
    TimeZone local{{0, 0}};
    if (const auto named = zones.find(name); named != zones.end()) {
        local = named->second;
    } else if (name.starts_with('/')) {
        if (auto zone = parse_zone_file(read_file(name, file_size_max))) local = std::move(*zone);
    }
    zones["Local"] = std::move(local);
}

std::shared_ptr<const TimeZones> time_zones() {
    static const auto zones = [] {
        TimeZones all = read_time_zones();
        add_local_zone(all);
        return std::make_shared<const TimeZones>(std::move(all));
    }();
    return zones;
}

}  // namespace drover::io
