#include "io/os/file_status.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <array>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {
namespace {

constexpr std::int64_t nanoseconds_per_second = 1'000'000'000;

FileStatus::Kind kind_of(mode_t mode) {
    using Kind = FileStatus::Kind;
    if (S_ISREG(mode)) return Kind::regular;
    if (S_ISDIR(mode)) return Kind::directory;
    if (S_ISLNK(mode)) return Kind::link;
    if (S_ISFIFO(mode)) return Kind::pipe;
    if (S_ISSOCK(mode)) return Kind::socket;
    return S_ISBLK(mode) ? Kind::block : Kind::character;
}

FileStatus converted(const struct stat& info) {
    return {.kind = kind_of(info.st_mode),
            .mode = info.st_mode & 07777U,
            .user = info.st_uid,
            .group = info.st_gid,
            .size = info.st_size,
            .allocated_bytes = info.st_blocks * S_BLKSIZE,
            .device = static_cast<std::uint64_t>(info.st_dev),
            .inode = info.st_ino,
            .links = info.st_nlink,
            .modified = wall_time(modified_of(info).tv_sec, modified_of(info).tv_nsec)};
}

}  // namespace

WallTime wall_time(std::int64_t seconds, std::int64_t nanoseconds) {
    constexpr std::int64_t seconds_max = INT64_MAX / nanoseconds_per_second - 1;
    return WallTime{std::clamp(seconds, -seconds_max, seconds_max) * nanoseconds_per_second +
                    nanoseconds};
}

std::optional<FileStatus> status_of(int file) {
    struct stat info{};
    return ::fstat(file, &info) == 0 ? std::optional{converted(info)} : std::nullopt;
}

std::optional<FileStatus> status_at(int directory, const std::string& name, int flags) {
    struct stat info{};
    if (::fstatat(native_directory(directory), name.c_str(), &info,
                  flags == no_follow ? AT_SYMLINK_NOFOLLOW : 0) != 0)
        return std::nullopt;
    return converted(info);
}

bool set_mode(int file, unsigned mode) { return ::fchmod(file, static_cast<mode_t>(mode)) == 0; }

bool set_mode(const std::string& path, unsigned mode) {
    return ::chmod(path.c_str(), static_cast<mode_t>(mode)) == 0;
}

bool set_owner(int file, unsigned user, unsigned group) { return ::fchown(file, user, group) == 0; }

bool set_owner_at(int directory, const std::string& name, unsigned user, unsigned group) {
    return ::fchownat(native_directory(directory), name.c_str(), user, group,
                      AT_SYMLINK_NOFOLLOW) == 0;
}

bool set_modified(int file, WallTime time) {
    const std::int64_t rest =
        (time.value() % nanoseconds_per_second + nanoseconds_per_second) % nanoseconds_per_second;
    const std::array<timespec, 2> times{
        {{0, UTIME_OMIT}, {(time.value() - rest) / nanoseconds_per_second, rest}}};
    return ::futimens(file, times.data()) == 0;
}

bool make_private(const std::string& path, bool is_directory) {
    const auto status = status_of(path, no_follow);
    return status && ((status->mode & 0077U) == 0 || set_mode(path, is_directory ? 0700 : 0600));
}

std::optional<FileSystemStatus> file_system_of(const std::string& path) {
    struct statvfs info{};
    if (::statvfs(path.c_str(), &info) != 0) return std::nullopt;
    return FileSystemStatus{info.f_blocks * info.f_frsize,
                            info.f_bfree * info.f_frsize,
                            info.f_bavail * info.f_frsize,
                            info.f_files,
                            info.f_ffree,
                            info.f_favail};
}

}  // namespace drover::os
