// Sets the permissions of the directories that a container mounts as /alloc, /local and /secrets.
#pragma once

#include <string>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Makes these directories world-writable, because an image may run as a user that the host does not
// know. Their parent directories stay private, so other host users cannot reach them.
[[nodiscard]] Result<void> open_task_folders(const TaskSpec& spec);

}  // namespace drover::drivers
