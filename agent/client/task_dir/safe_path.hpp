// Resolves the paths that job files name in an allocation's directory, and reads and writes them
// safely. A task may have planted symlinks there: writes never follow a symlink, and reads never
// follow one out of the directory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {

struct SafePath {
    std::string root;  // the task directory or the shared alloc directory; a trusted path
    std::string path;  // relative to `root`, without "." or ".."; may be empty

    [[nodiscard]] std::string whole() const { return path.empty() ? root : root + "/" + path; }
};

// `path` is relative to the task directory, or absolute. An absolute path is either a host path in
// the allocation or a path as an isolated task sees it (/local, /secrets, /alloc). `is_root` means
// that the task directory is the task's chroot, so that "alloc" inside it is the shared directory.
[[nodiscard]] Result<SafePath> resolve_safe_path(const drivers::AllocDir& directory,
                                                 const std::string& task, std::string_view path,
                                                 bool is_root = false);

struct FileAttributes {
    unsigned mode = 0600;
    std::optional<unsigned> user{}, group{};  // default: the directory's owner
    std::optional<WallTime> changed_at{};     // modification time; default: now
};

// Replaces the file atomically, and creates missing parent directories.
[[nodiscard]] Result<void> write_safe_path(const SafePath& target, std::string_view bytes,
                                           const FileAttributes& attributes);
[[nodiscard]] Result<std::string> read_safe_path(const SafePath& target);
// Opens a regular file for reading.
[[nodiscard]] Result<drivers::UniqueFd> open_file(const SafePath& target);
// Opens the directory, and creates it if it is missing.
[[nodiscard]] Result<drivers::UniqueFd> open_safe_directory(const SafePath& folder);

}  // namespace drover::agent
