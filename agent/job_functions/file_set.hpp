// Implements the job file function fileset(), which lists the files that match a glob pattern.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent {

// Returns the sorted paths, relative to `folder`, of the regular files that match `pattern`. The
// wildcards * ? [a-z] {a,b} match within a name, and ** matches across directories. The result is
// empty if `folder` does not exist.
[[nodiscard]] Result<std::vector<std::string>> file_set(const std::string& folder,
                                                        const std::string& pattern);

}  // namespace drover::agent
