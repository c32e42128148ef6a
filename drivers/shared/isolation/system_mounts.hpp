// What the kernel shows an isolated task of itself: /proc, /sys and /dev.
#pragma once

#include "engine/base/result.hpp"

namespace drover::drivers {

// `root` is open and mounted. What could change the host is read-only, what tells of it is hidden.
[[nodiscard]] Result<void> place_system_files(int root, bool shares_host_memory);
// Once all is in its place: a task that may make devices could reach the host's disks there.
[[nodiscard]] Result<void> close_devices(int root);

}  // namespace drover::drivers
