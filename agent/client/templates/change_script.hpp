// Runs the script of a template with `change_mode = "script"` inside the template's task.
#pragma once

#include "drivers/shared/plugin/driver.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

// Blocks until the script exits or its timeout expires. The error describes how the script failed.
[[nodiscard]] Result<void> run_in_task(drivers::Driver& driver, const drivers::TaskHandle& handle,
                                       const schema::ChangeScript& script);

}  // namespace drover::agent
