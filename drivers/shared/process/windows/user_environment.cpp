// See drivers/shared/process/user_environment.hpp. No task names a user on Windows.
#include "drivers/shared/process/user_environment.hpp"

namespace drover::drivers {

void add_user_environment(TaskOrder& /*order*/) {}

}  // namespace drover::drivers
