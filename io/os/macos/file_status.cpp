// The part of io/os/file_status.hpp that macOS does in its own way.
#include "io/os/file_status.hpp"

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

std::optional<WallTime> creation_time_of(int file) {
    struct stat info{};
    if (::fstat(file, &info) != 0 || info.st_birthtimespec.tv_sec <= 0) return std::nullopt;
    return wall_time(info.st_birthtimespec.tv_sec, info.st_birthtimespec.tv_nsec);
}

bool is_mount_point(const std::string& path) {
    const auto own = status_of(path), parent = status_of(path + "/..");
    return own && parent && (own->device != parent->device || own->inode == parent->inode);
}

bool is_in_memory(int /*file*/) { return false; }

}  // namespace drover::os
