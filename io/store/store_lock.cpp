// See store_lock.hpp. The lock is of the open file, not of the process: it conflicts with a writer
// in this process too, and no other close() drops it.
#include "io/store/store_lock.hpp"

#include <cerrno>
#include <cstring>
#include <utility>

#include "io/os/file.hpp"

namespace drover::io {

StoreLock::~StoreLock() {
    if (file_ >= 0) ::close(file_);
}

StoreLock::StoreLock(StoreLock&& other) noexcept : file_{std::exchange(other.file_, -1)} {}

StoreLock& StoreLock::operator=(StoreLock&& other) noexcept {
    std::swap(file_, other.file_);
    return *this;
}

Result<StoreLock> StoreLock::share(const std::filesystem::path& file) {
    StoreLock lock{os::open_file(file.string(), O_RDONLY)};
    if (lock.file_ < 0 && errno == ENOENT) return StoreLock{};
    // On Windows, the writer locks the file by not sharing it.
    if (lock.file_ < 0 && errno != EAGAIN) {
        return fail(Errc::internal, file.string() + ": cannot be opened: " + std::strerror(errno) +
                                        "; run this as the user that the server runs as");
    }
    if (lock.file_ >= 0 && os::try_lock(lock.file_, os::Lock::shared)) return lock;
    if (errno != EAGAIN) {
        return fail(Errc::internal, file.string() + ": cannot be locked: " + std::strerror(errno) +
                                        "; use a local file system that has locks");
    }
    return fail(Errc::conflict, file.parent_path().string() +
                                    ": is in use by a running process; stop the server first");
}

}  // namespace drover::io
