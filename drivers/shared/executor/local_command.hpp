// Makes a task's command executable if an artifact or template put it in the task directory.
#pragma once

#include "drivers/shared/executor/task_order.hpp"

namespace drover::drivers {

// Adds read and execute permission for all users, as Nomad does, because downloads and rendered
// scripts seldom have it. Symlinks are not followed out of the task directory.
void make_local_command_executable(const TaskOrder& order);

}  // namespace drover::drivers
