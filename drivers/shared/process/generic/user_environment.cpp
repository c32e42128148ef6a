// See drivers/shared/process/user_environment.hpp. Only Linux lets a task name a user.
#include "drivers/shared/process/user_environment.hpp"

namespace drover::drivers {

void add_user_environment(TaskOrder& /*order*/) {}

}  // namespace drover::drivers
