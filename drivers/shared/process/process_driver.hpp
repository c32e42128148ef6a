// What all drivers share whose tasks are processes of the host: each runs under an executor that
// outlives the agent. A kind of task says what is to be run, by filling in an order.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/executor/embedded_binary.hpp"
#include "drivers/shared/executor/exit_watcher.hpp"
#include "drivers/shared/executor/run_directory.hpp"
#include "drivers/shared/executor/task_order.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// How to start an executor; the run directory is appended.
struct ExecutorLaunch {
    std::vector<std::string> executor_command{carried_program(), "executor"};
    std::vector<std::string> entrance_command{carried_program(), "entrance"};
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
    // Reads the task's config into an order that holds all the rest already. Touches no host.
    [[nodiscard]] virtual Result<void> describe(const TaskSpec& spec, TaskOrder& order) const = 0;
    // Whether this host's operator lets such a task start.
    [[nodiscard]] virtual Result<void> allow(const TaskOrder& order) const = 0;
    // Reads cpu_hard_limit and pids_limit, which the config of every such driver has.
    static void read_hard_limits(ConfigReader& reader, TaskOrder& order);

private:
    [[nodiscard]] Result<RunDirectory> run_of(const TaskHandle& handle) const;
    [[nodiscard]] Result<TaskOrder> complete_order_of(const TaskSpec& spec) const;
    [[nodiscard]] Result<void> watch(const RunDirectory& run, ExitCallback on_exit);
    // Whoever does not end the task by then hangs: it is ended past its executor.
    void end_by(const RunDirectory& run, ExitWatcher::Clock::time_point at, Duration patience);

    std::string name_;
    ExecutorLaunch launch_;
    ExitWatcher watcher_;
};

}  // namespace drover::drivers
