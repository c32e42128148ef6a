// Creates and attaches mounts through file descriptors. No path is resolved twice, so a task cannot
// redirect a mount by swapping in a symlink.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

// Clones the mount tree at `path` recursively. Returns not_found if the path does not exist.
[[nodiscard]] Result<UniqueFd> copy_tree(const std::string& path);
// Like copy_tree(), for an entry of an open directory. The entry must not be a symlink.
[[nodiscard]] Result<UniqueFd> copy_tree_at(int directory, const std::string& name);

using MountOptions = std::vector<std::pair<std::string, std::string>>;
// Creates a new, detached file system. `attributes` are the flags of mount_setattr(2).
[[nodiscard]] Result<UniqueFd> new_file_system(const std::string& type, const MountOptions& options,
                                               unsigned attributes);

// Sets mount attributes recursively. `propagation` is a mode such as MS_PRIVATE, or 0 for no
// change.
[[nodiscard]] Result<void> restrict_tree(int tree, unsigned attributes, unsigned propagation);

// Opens `path` with `root` as the root directory, so that symlinks cannot escape it.
[[nodiscard]] Result<UniqueFd> find_inside(int root, const std::string& path);
// Mounts a tree at `path` inside `root`, and creates the mount point if it is missing.
[[nodiscard]] Result<void> attach_tree(int tree, int root, const std::string& path);

}  // namespace drover::drivers
