// See io/os/file.hpp.
#include "io/os/file.hpp"

#include <linux/openat2.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>

#include <array>
#include <climits>
#include <system_error>
#include <utility>

#include "io/os/linux/open_within.hpp"

namespace drover::os {
namespace {

static_assert(working_directory == AT_FDCWD);

int native_flags(int flags) {
    constexpr std::array<std::pair<int, int>, 5> meanings{{{no_follow, O_NOFOLLOW},
                                                           {no_wait, O_NONBLOCK},
                                                           {only_directory, O_DIRECTORY},
                                                           {only_path, O_PATH},
                                                           {unbuffered, O_DIRECT | O_DSYNC}}};
    int native = flags % no_follow | O_CLOEXEC;
    for (const auto& [ours, theirs] : meanings) native |= (flags & ours) != 0 ? theirs : 0;
    return native;
}

std::string link_of(int file) { return "/proc/self/fd/" + std::to_string(file); }

struct flock whole_file(short type) {
    struct flock range{};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    return range;
}

}  // namespace

int open_at(int directory, const std::string& name, int flags, unsigned mode) {
    return ::openat(directory, name.c_str(), native_flags(flags), mode);
}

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

ssize_t read_some(int file, void* room, std::size_t size) { return ::read(file, room, size); }

ssize_t write_some(int file, const void* bytes, std::size_t size) {
    return ::write(file, bytes, size);
}

ssize_t read_at(int file, void* room, std::size_t size, std::int64_t offset) {
    return ::pread(file, room, size, offset);
}

ssize_t write_at(int file, const void* bytes, std::size_t size, std::int64_t offset) {
    return ::pwrite(file, bytes, size, offset);
}

ssize_t copy_some(int from, int to) { return ::sendfile(to, from, nullptr, std::size_t{16} << 20); }

bool resize_file(int file, std::int64_t size) { return ::ftruncate(file, size) == 0; }

bool reserve_space(int file, std::int64_t size) {
    const int error = ::posix_fallocate(file, 0, size);
    if (error != 0) errno = error;
    return error == 0;
}

bool sync_file(int file) { return ::fsync(file) == 0; }

bool sync_data(int file) { return ::fdatasync(file) == 0; }

std::optional<Extent> next_data(int file, std::int64_t offset) {
    const std::int64_t begin = ::lseek(file, offset, SEEK_DATA);
    const std::int64_t end = begin < 0 ? -1 : ::lseek(file, begin, SEEK_HOLE);
    return end < 0 ? std::nullopt : std::optional{Extent{begin, end}};
}

bool try_lock(int file, Lock lock) {
    struct flock range = whole_file(lock == Lock::shared ? F_RDLCK : F_WRLCK);
    if (::fcntl(file, F_OFD_SETLK, &range) == 0) return true;
    if (errno == EACCES) errno = EAGAIN;
    return false;
}

bool is_locked(int file) {
    struct flock range = whole_file(F_WRLCK);
    return ::fcntl(file, F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK;
}

std::string error_text(int number) { return std::generic_category().message(number); }

}  // namespace drover::os
