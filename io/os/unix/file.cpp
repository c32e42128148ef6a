#include "io/os/file.hpp"

#include <array>
#include <system_error>
#include <utility>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {
namespace {

struct flock whole_file(short type) {
    struct flock range{};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    return range;
}

}  // namespace

int native_flags(int flags) {
    const std::array<std::pair<int, int>, 5> meanings{{{no_follow, O_NOFOLLOW},
                                                       {no_wait, O_NONBLOCK},
                                                       {only_directory, O_DIRECTORY},
                                                       {only_path, native_only_path},
                                                       {unbuffered, native_unbuffered}}};
    int native = flags % no_follow | O_CLOEXEC;
    for (const auto& [ours, theirs] : meanings) native |= (flags & ours) != 0 ? theirs : 0;
    return native;
}

int open_at(int directory, const std::string& name, int flags, unsigned mode) {
    if ((flags & unbuffered) != 0 && native_unbuffered == 0) {
        errno = EINVAL;
        return -1;
    }
    return ::openat(native_directory(directory), name.c_str(), native_flags(flags), mode);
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

bool resize_file(int file, std::int64_t size) { return ::ftruncate(file, size) == 0; }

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

bool sync_unbuffered(int /*file*/) { return true; }

}  // namespace drover::os
