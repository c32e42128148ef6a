// Reads and changes the metadata of files and file systems. See file.hpp for the conventions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "io/os/file.hpp"

namespace drover::os {

struct FileStatus {
    enum class Kind : std::uint8_t { regular, directory, link, pipe, socket, block, character };

    Kind kind{};
    unsigned mode{};  // without the kind
    unsigned user{}, group{};
    std::int64_t size{}, allocated_bytes{};
    std::uint64_t device{}, inode{}, links{};
    WallTime modified{};  // clamped to the range of the type

    [[nodiscard]] bool is_regular() const { return kind == Kind::regular; }
    [[nodiscard]] bool is_directory() const { return kind == Kind::directory; }
    [[nodiscard]] bool is_link() const { return kind == Kind::link; }
};

[[nodiscard]] std::optional<FileStatus> status_of(int file);
// `flags` is 0 or no_follow.
[[nodiscard]] std::optional<FileStatus> status_at(int directory, const std::string& name,
                                                  int flags);
[[nodiscard]] inline std::optional<FileStatus> status_of(const std::string& path, int flags = 0) {
    return status_at(working_directory, path, flags);
}
// Returns nothing if the file system does not record it.
[[nodiscard]] std::optional<WallTime> creation_time_of(int file);

// Windows has no modes and no numeric owners, so these four succeed there without a change.
inline constexpr unsigned same_owner = ~0U;
bool set_mode(int file, unsigned mode);
bool set_mode(const std::string& path, unsigned mode);
bool set_owner(int file, unsigned user, unsigned group);
bool set_owner_at(int directory, const std::string& name, unsigned user, unsigned group);

bool set_modified(int file, WallTime time);
// Takes all access away from other users.
[[nodiscard]] bool make_private(const std::string& path, bool is_directory);

struct FileSystemStatus {
    // Free space includes what is reserved for root, and available space does not.
    std::uint64_t bytes{}, free_bytes{}, available_bytes{};
    std::uint64_t inodes{}, free_inodes{}, available_inodes{};  // 0 where there is no limit
};
[[nodiscard]] std::optional<FileSystemStatus> file_system_of(const std::string& path);
[[nodiscard]] bool is_mount_point(const std::string& path);
// Whether the file lies on a tmpfs.
[[nodiscard]] bool is_in_memory(int file);

}  // namespace drover::os
