// Manages the open-file limit (RLIMIT_NOFILE). The agent raises its own limit, but tasks keep the
// original one, because some programs break with a limit above 1024.
#pragma once

#include <cstdint>

namespace drover::drivers {

// Raises the soft limit of this process to its hard limit.
void raise_open_files();

// Returns the soft limit that this process was started with, which tasks inherit.
[[nodiscard]] std::int64_t open_files_of_tasks();

}  // namespace drover::drivers
