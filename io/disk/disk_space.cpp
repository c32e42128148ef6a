// See disk_space.hpp.
#include "io/disk/disk_space.hpp"

#include "io/os/file_status.hpp"

namespace drover::io {

std::optional<DiskSpace> disk_space(const std::filesystem::path& there) {
    const auto status = os::file_system_of(there.string());
    if (!status) return std::nullopt;
    return DiskSpace{status->available_bytes, status->bytes};
}

std::string told_space(const std::filesystem::path& there) {
    const auto space = disk_space(there);
    if (!space) return {};
    return " (" + std::to_string(space->free_bytes) + " of " + std::to_string(space->total_bytes) +
           " bytes are free)";
}

}  // namespace drover::io
