// Implements the agent's side of `alloc exec` for tasks that run as host processes.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "drivers/shared/plugin/exec_session.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {

// Spawns the exec helper with `command` and has it run a command in the context of `task`, the
// task's main process. Returns when the command is running or has failed to start.
[[nodiscard]] Result<std::unique_ptr<ExecSession>> exec_in_task(
    const std::vector<std::string>& command, const ProcessId& task, const ProcessId& executor,
    const ExecCommand& wanted, ExecReceiver receiver);

}  // namespace drover::drivers
