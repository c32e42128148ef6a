// The base class of drivers whose tasks are host processes. Each task runs under an executor that
// outlives the agent. A subclass says what to run by filling in a TaskOrder.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/executor/embedded_binary.hpp"
#include "drivers/shared/executor/run_directory.hpp"
#include "drivers/shared/executor/task_order.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "drivers/shared/process/exit_watcher.hpp"

namespace drover::drivers {

// Holds the commands that start an executor and an exec helper. The run directory is appended to
// the executor's command.
struct ExecutorLaunch {
    std::vector<std::string> executor_command{embedded_binary_path(), "executor"};
    std::vector<std::string> exec_helper_command{embedded_binary_path(), "entrance"};
    Duration start_timeout = std::chrono::seconds{20};
};

class ProcessDriver : public Driver {
public:
    ProcessDriver(std::string name, ExecutorLaunch launch);

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<std::optional<StartedTask>> attach(const TaskSpec& spec, ExitCallback on_exit) override;
    Result<Recovered> recover(const TaskHandle& handle, ExitCallback on_exit) override;
    Result<void> stop(const TaskHandle& handle, const std::string& signal,
                      Duration kill_timeout) override;
    Result<void> signal(const TaskHandle& handle, const std::string& name) override;
    Result<void> destroy(const TaskHandle& handle) override;
    Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle, const ExecCommand& command,
                                              ExecReceiver receiver) override;
    Result<TaskStatus> inspect(const TaskHandle& handle) override;
    Result<void> validate(const TaskSpec& spec) const override;

protected:
    // Adds the task's driver config to `order`, whose other fields are already set. Must not access
    // the host.
    [[nodiscard]] virtual Result<void> describe(const TaskSpec& spec, TaskOrder& order) const = 0;
    // Returns an error if the agent's configuration forbids this task.
    [[nodiscard]] virtual Result<void> allow(const TaskOrder& order) const = 0;
    // Reads cpu_hard_limit and pids_limit, which every process driver accepts.
    static void read_hard_limits(ConfigReader& reader, TaskOrder& order);

private:
    [[nodiscard]] Result<RunDirectory> run_of(const TaskHandle& handle) const;
    [[nodiscard]] Result<TaskOrder> complete_order_of(const TaskSpec& spec) const;
    [[nodiscard]] Result<void> watch(const RunDirectory& run, ExitCallback on_exit);
    // Sets a deadline after which the executor counts as hung and the agent kills the task
    // directly.
    void end_by(const RunDirectory& run, ExitWatcher::Clock::time_point at, Duration timeout);

    std::string name_;
    ExecutorLaunch launch_;
    ExitWatcher watcher_;
};

}  // namespace drover::drivers
