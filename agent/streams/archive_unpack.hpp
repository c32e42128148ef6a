// Unpacks the tar archive of a migrating allocation while it arrives from another node.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent::moving {

// Returns the next bytes of the archive, or an empty string at its end. The call may block.
using NextBytes = std::function<Result<std::string>()>;

// Unpacks into `folder`, which must exist and be empty. Returns the symlinks that were dropped
// because they point outside the folder. An error of `next` is returned unchanged.
[[nodiscard]] Result<std::vector<std::string>> unpack(const std::string& folder,
                                                      const NextBytes& next);

}  // namespace drover::agent::moving
