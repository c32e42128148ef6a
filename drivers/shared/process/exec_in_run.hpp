// Runs a further command inside a task that has an executor.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "drivers/shared/executor/run_directory.hpp"
#include "drivers/shared/plugin/exec_session.hpp"

namespace drover::drivers {

// `helper` is the command of the exec helper, which only Linux needs.
[[nodiscard]] Result<std::unique_ptr<ExecSession>> exec_in_run(
    const std::vector<std::string>& helper, const RunDirectory& run, const TaskRecord& task,
    const ExecCommand& command, ExecReceiver receiver);

}  // namespace drover::drivers
