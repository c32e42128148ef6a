// The agent's side of an entrance: a command that runs in a task whose processes are the host's.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "drivers/shared/os/process.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::drivers {

// `command` starts an entrance, `task` is the main process of the task. Returns once the command
// runs, or with the reason why it cannot.
[[nodiscard]] Result<std::unique_ptr<ExecSession>> enter_task(
    const std::vector<std::string>& command, const ProcessId& task, const ExecCommand& wanted,
    ExecReceiver receiver);

}  // namespace drover::drivers
