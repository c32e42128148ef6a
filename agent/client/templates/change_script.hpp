// The script of a template with `change_mode = "script"`: run inside its task.
#pragma once

#include "drivers/shared/plugin/driver.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

// Waits for its end, at most for its timeout. The error says how it failed.
[[nodiscard]] Result<void> run_in_task(drivers::Driver& driver, const drivers::TaskHandle& handle,
                                       const schema::ChangeScript& script);

}  // namespace drover::agent
