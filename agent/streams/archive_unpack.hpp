// Unpacks, while they arrive, the data that another node has packed.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent::moving {

// More of the archive; empty where it ends. It may wait.
using NextBytes = std::function<Result<std::string>()>;

// Into a folder that is there and empty. Returns the links that led out of it, and were left out.
// A failure of `next` comes back as it is.
[[nodiscard]] Result<std::vector<std::string>> unpack(const std::string& folder,
                                                      const NextBytes& next);

}  // namespace drover::agent::moving
