// Opens, reads, writes and locks files. A function that fails returns -1, false or nothing, and
// sets errno. No descriptor is inherited by a child, and no line end is translated.
#pragma once

#include <fcntl.h>
#include <sys/types.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace drover::os {

// These flags combine with O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC and O_APPEND.
inline constexpr int no_follow = 1 << 24;       // a symlink as the last component is refused
inline constexpr int no_wait = 1 << 25;         // opening a pipe or a device does not block
inline constexpr int only_directory = 1 << 26;  // anything else is refused
inline constexpr int only_path = 1 << 27;       // for status_of(); no_follow then opens the link
inline constexpr int unbuffered = 1 << 28;      // aligned writes; see sync_unbuffered()

// As a directory, it stands for the working directory.
inline constexpr int working_directory = -100;

[[nodiscard]] int open_at(int directory, const std::string& name, int flags, unsigned mode = 0600);
[[nodiscard]] inline int open_file(const std::string& path, int flags, unsigned mode = 0600) {
    return open_at(working_directory, path, flags, mode);
}

// Which steps a path may take. Each value forbids more than the one before it.
enum class Steps : std::uint8_t { any, no_mounts, no_links };
// Fails with EXDEV if the path or one of its links leads out of `directory`.
[[nodiscard]] int open_beneath(int directory, const std::string& path, int flags,
                               Steps steps = Steps::any);
// Opens the same file for reading, even if another file has taken its name since.
[[nodiscard]] int reopen_for_reading(int file);
// Returns the file's real path with forward slashes, or an empty string.
[[nodiscard]] std::string path_of(int file);

[[nodiscard]] ssize_t read_some(int file, void* room, std::size_t size);
[[nodiscard]] ssize_t write_some(int file, const void* bytes, std::size_t size);
// After these two, the position of read_some() and write_some() is unspecified.
[[nodiscard]] ssize_t read_at(int file, void* room, std::size_t size, std::int64_t offset);
[[nodiscard]] ssize_t write_at(int file, const void* bytes, std::size_t size, std::int64_t offset);
// Appends the next part of `from` to `to`. Returns 0 at the end.
[[nodiscard]] ssize_t copy_some(int from, int to);
bool resize_file(int file, std::int64_t size);
// Grows the file, and allocates its blocks.
[[nodiscard]] bool reserve_space(int file, std::int64_t size);
// Makes the writes to an unbuffered file durable, where they are not when they return.
[[nodiscard]] bool sync_unbuffered(int file);

// The file may be a directory. sync_data() skips metadata that reading does not need.
[[nodiscard]] bool sync_file(int file);
[[nodiscard]] bool sync_data(int file);

struct Extent {
    std::int64_t begin{}, end{};
};
// Returns the first range of data from `offset` on. Fails with ENXIO if only a hole follows.
[[nodiscard]] std::optional<Extent> next_data(int file, std::int64_t offset);

// A lock lasts until its descriptor is closed. It conflicts with other descriptors of the same
// process too. A conflict is EAGAIN.
enum class Lock : std::uint8_t { shared, exclusive };
[[nodiscard]] bool try_lock(int file, Lock lock);
// Whether another descriptor holds a lock. The call does not block a later try_lock().
[[nodiscard]] bool is_locked(int file);

// Like strerror(), but thread-safe, and it knows the errors of sockets on every system.
[[nodiscard]] std::string error_text(int number);

}  // namespace drover::os
