// Sets the environment variables that describe a task's user.
#pragma once

#include "drivers/shared/executor/task_order.hpp"

namespace drover::drivers {

// Sets HOME, USER and LOGNAME from the host's user database if `order` names a user. Values that
// the job sets are kept, and values inherited from the agent are replaced.
void add_user_environment(TaskOrder& order);

}  // namespace drover::drivers
