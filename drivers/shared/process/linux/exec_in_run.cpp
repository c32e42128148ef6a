#include "drivers/shared/process/exec_in_run.hpp"

#include "drivers/shared/alloc_exec/client.hpp"

namespace drover::drivers {

Result<std::unique_ptr<ExecSession>> exec_in_run(const std::vector<std::string>& helper,
                                                 const RunDirectory& run, const TaskRecord& task,
                                                 const ExecCommand& command,
                                                 ExecReceiver receiver) {
    return exec_in_task(helper, task.process, run.executor().value_or(ProcessId{}), command,
                        std::move(receiver));
}

}  // namespace drover::drivers
