// Opens paths that a job names inside its allocation directory, without following symlinks that
// lead outside.
#pragma once

#include <string>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

// Fails if `path` escapes `directory` through ".." or a symlink.
[[nodiscard]] Result<UniqueFd> open_beneath(const std::string& directory, const std::string& path,
                                            int flags);

}  // namespace drover::drivers
