// The folders of a task as its container sees them: /alloc, /local and /secrets.
#pragma once

#include <string>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Programs in an image run as users that this machine does not know. Inside these folders all may
// work therefore; the folders around them stay closed, so that nobody on the machine gets there.
[[nodiscard]] Result<void> open_task_folders(const TaskSpec& spec);

}  // namespace drover::drivers
