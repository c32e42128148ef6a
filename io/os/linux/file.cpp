// The part of io/os/file.hpp that Linux does in its own way.
#include "io/os/file.hpp"

#include <linux/openat2.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>

#include <array>
#include <climits>

#include "io/os/linux/open_within.hpp"
#include "io/os/unix/system_calls.hpp"

namespace drover::os {
namespace {

std::string link_of(int file) { return "/proc/self/fd/" + std::to_string(file); }

}  // namespace

int open_within(int directory, const std::string& path, int flags, std::uint64_t resolve) {
    open_how how{};
    how.flags = static_cast<std::uint64_t>(native_flags(flags));
    how.resolve = resolve | RESOLVE_NO_MAGICLINKS;
    constexpr int tries_max = 100;
    long opened = -1;
    for (int tries = 0; tries < tries_max; ++tries) {
        opened = ::syscall(SYS_openat2, directory, path.c_str(), &how, sizeof how);
        if (opened >= 0 || (errno != EAGAIN && errno != EINTR)) break;
    }
    return static_cast<int>(opened);
}

int open_beneath(int directory, const std::string& path, int flags, Steps steps) {
    return open_within(directory, path, flags,
                       RESOLVE_BENEATH | (steps >= Steps::no_mounts ? RESOLVE_NO_XDEV : 0U) |
                           (steps == Steps::no_links ? RESOLVE_NO_SYMLINKS : 0U));
}

int reopen_for_reading(int file) { return open_file(link_of(file), O_RDONLY | O_NOCTTY | no_wait); }

std::string path_of(int file) {
    std::array<char, PATH_MAX> name{};
    const ssize_t size = ::readlink(link_of(file).c_str(), name.data(), name.size());
    return size > 0 ? std::string{name.data(), static_cast<std::size_t>(size)} : std::string{};
}

ssize_t copy_some(int from, int to) { return ::sendfile(to, from, nullptr, std::size_t{16} << 20); }

bool reserve_space(int file, std::int64_t size) {
    const int error = ::posix_fallocate(file, 0, size);
    if (error != 0) errno = error;
    return error == 0;
}

bool sync_file(int file) { return ::fsync(file) == 0; }

bool sync_data(int file) { return ::fdatasync(file) == 0; }

}  // namespace drover::os
