// The environment variables that describe the user as whom a task runs.
#pragma once

#include "drivers/shared/executor/task_order.hpp"

namespace drover::drivers {

// Sets HOME, USER and LOGNAME from the host's user database, if the order names a user. Values of
// the job stay; values that the task has only inherited from the agent are replaced.
void add_user_environment(TaskOrder& order);

}  // namespace drover::drivers
