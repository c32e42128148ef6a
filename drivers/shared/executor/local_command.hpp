// A task's command that lies in the task's own folder: what an artifact or a template put there.
#pragma once

#include "drivers/shared/executor/task_order.hpp"

namespace drover::drivers {

// Lets everybody read and run it, as Nomad does: downloads and rendered scripts seldom come with
// that right. No file outside of the task's folder is touched, wherever links lead.
void make_own_program_executable(const TaskOrder& order);

}  // namespace drover::drivers
