// File systems and parts of them, held by descriptors until they have a place: no path is looked up
// twice, so nobody can lead a mount elsewhere.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

// A copy of what is mounted at a path, with all below it; not_found when there is nothing.
[[nodiscard]] Result<UniqueFd> copy_tree(const std::string& path);
// The same of an entry of an open directory, which must not be a link.
[[nodiscard]] Result<UniqueFd> copy_tree_at(int directory, const std::string& name);

using MountOptions = std::vector<std::pair<std::string, std::string>>;
// A file system of its own. `attributes` are those of mount_setattr(2).
[[nodiscard]] Result<UniqueFd> new_file_system(const std::string& type, const MountOptions& options,
                                               unsigned attributes);

// `propagation` as MS_PRIVATE; 0 leaves it.
[[nodiscard]] Result<void> restrict_tree(int tree, unsigned attributes, unsigned propagation);

// What a path inside of a root leads to; links cannot leave it.
[[nodiscard]] Result<UniqueFd> find_inside(int root, const std::string& path);
// Gives a tree its place inside of a root. A missing mount point is made.
[[nodiscard]] Result<void> attach_tree(int tree, int root, const std::string& path);

}  // namespace drover::drivers
