// Creates files and directories that only the agent's user can read, regardless of the umask. The
// Raft log, snapshots and client records all contain jobs, and so their secrets. All code in `io`
// creates its files and directories through these functions.
#pragma once

#include <filesystem>

#include "engine/base/result.hpp"

namespace drover::io {

// Calls os::open_file() with `flags` and O_CREAT. An existing file that other users can access
// is changed to mode 0600.
[[nodiscard]] int open_private(const std::filesystem::path& file, int flags);
// Like ::mkdir(), returns 0, or -1 and sets errno.
[[nodiscard]] int make_private_directory(const std::filesystem::path& directory);
// Creates the file, or restricts its mode, for a caller that opens it later. An existing file is
// not opened, because closing it would release this process's locks on it. Errors surface when the
// caller opens the file.
void prepare_private(const std::filesystem::path& file);
// Recursively removes the permissions of group and others, which earlier releases or other programs
// may have left. Symlinks are neither followed nor changed.
[[nodiscard]] Result<void> make_tree_private(const std::filesystem::path& directory);

}  // namespace drover::io
