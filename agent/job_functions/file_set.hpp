// Which files a pattern names: fileset() of a job file.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent {

// Regular files below `folder` whose path matches: * ? [a-z] {a,b} within a name, ** over folders.
// Paths are relative to `folder`, with slashes, in order. An absent folder holds no files.
[[nodiscard]] Result<std::vector<std::string>> file_set(const std::string& folder,
                                                        const std::string& pattern);

}  // namespace drover::agent
