// Turns a task's order into the start of a program, for the task itself and for `alloc exec`.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/executor/run_directory.hpp"
#include "drivers/shared/executor/task_order.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {

// Looks for the program beside the task first, and then in the task's PATH. The task's directories
// get backslashes, because cmd.exe takes a slash for the start of an option.
[[nodiscard]] Result<Spawn> plan_in_task(const TaskOrder& order, std::vector<std::string> command);

// The order holds secrets, so Windows encrypts it with the key of the agent's user.
[[nodiscard]] Result<void> save_order(const RunDirectory& run, const TaskOrder& order);
[[nodiscard]] Result<TaskOrder> load_order(const RunDirectory& run);

}  // namespace drover::drivers
