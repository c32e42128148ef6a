// The part of io/os/file_status.hpp that Linux does in its own way.
#include "io/os/file_status.hpp"

#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

std::optional<WallTime> creation_time_of(int file) {
    struct statx info{};
    if (::statx(file, "", AT_EMPTY_PATH, STATX_BTIME, &info) != 0 ||
        (info.stx_mask & STATX_BTIME) == 0 || info.stx_btime.tv_sec == 0)
        return std::nullopt;
    return wall_time(info.stx_btime.tv_sec, info.stx_btime.tv_nsec);
}

bool is_mount_point(const std::string& path) {
    struct statx info{};
    return ::statx(AT_FDCWD, path.c_str(), 0, 0, &info) == 0 &&
           (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool is_in_memory(int file) {
    struct statfs system{};
    return ::fstatfs(file, &system) == 0 && system.f_type == TMPFS_MAGIC;
}

}  // namespace drover::os
