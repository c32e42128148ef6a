// The part of io/os/file.hpp that macOS does in its own way.
#include "io/os/file.hpp"

#include <sys/param.h>

#include <array>

namespace drover::os {

// Only nodes confine paths, and macOS runs none.
int open_beneath(int /*directory*/, const std::string& /*path*/, int /*flags*/, Steps /*steps*/) {
    errno = ENOTSUP;
    return -1;
}

// A descriptor of `only_path` can read here.
int reopen_for_reading(int file) { return ::fcntl(file, F_DUPFD_CLOEXEC, 0); }

std::string path_of(int file) {
    std::array<char, MAXPATHLEN> name{};
    return ::fcntl(file, F_GETPATH, name.data()) == 0 ? name.data() : "";
}

ssize_t copy_some(int from, int to) {
    std::array<char, std::size_t{64} << 10> buffer{};
    const ssize_t count = read_some(from, buffer.data(), buffer.size());
    for (ssize_t done = 0, written = 0; done < count; done += written) {
        written = write_some(to, buffer.data() + done, static_cast<std::size_t>(count - done));
        if (written < 0) return -1;
    }
    return count;
}

bool reserve_space(int file, std::int64_t size) {
    const std::int64_t position = ::lseek(file, 0, SEEK_CUR), end = ::lseek(file, 0, SEEK_END);
    if (end < 0 || ::lseek(file, position, SEEK_SET) < 0) return false;
    if (size <= end) return true;
    fstore_t wanted{F_ALLOCATEALL, F_PEOFPOSMODE, 0, size - end, 0};
    return ::fcntl(file, F_PREALLOCATE, &wanted) == 0 && resize_file(file, size);
}

// fsync() leaves the data in the drive's cache. It is all that a network file system offers.
bool sync_file(int file) {
    return ::fcntl(file, F_FULLFSYNC) == 0 || (errno == ENOTSUP && ::fsync(file) == 0);
}

bool sync_data(int file) { return sync_file(file); }

}  // namespace drover::os
