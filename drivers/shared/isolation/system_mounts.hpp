// Mounts /proc, /sys and /dev for an isolated task.
#pragma once

#include "engine/base/result.hpp"

namespace drover::drivers {

// `root` must be open and mounted. Paths that could modify the host become read-only, and paths
// that leak host information are masked.
[[nodiscard]] Result<void> mount_system_files(int root, bool shares_host_memory);
// Makes /dev read-only; call this after all mounts. Otherwise a task with CAP_MKNOD could create
// device nodes for the host's disks there.
[[nodiscard]] Result<void> make_dev_read_only(int root);

}  // namespace drover::drivers
