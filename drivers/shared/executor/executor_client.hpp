// The agent's side of an executor: start one, ask something of it, and make sure that nothing of a
// run is left. All calls block, with a limit.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "drivers/shared/executor/run_directory.hpp"
#include "drivers/shared/executor/task_order.hpp"

namespace drover::drivers {

// The run directory must exist. On failure nothing of the task runs.
[[nodiscard]] Result<StartReport> launch_executor(const std::vector<std::string>& command,
                                                  const RunDirectory& run, const TaskOrder& order,
                                                  Duration timeout);

// not_found when the task has ended.
[[nodiscard]] Result<void> ask_to_signal(const RunDirectory& run, int signal);
// `patience`: how long an answer is worth waiting for. An executor that hangs gives none.
[[nodiscard]] Result<void> ask_to_stop(const RunDirectory& run, int signal, Duration timeout,
                                       Duration patience);

// An executor has begun once it answers. One whose agent was gone before its task ran undoes the
// start instead, and ends.
void wait_until_begun(const RunDirectory& run);

// Kills the task's main process and its group, past the executor.
void kill_task(const RunDirectory& run);

// Kills task and executor and returns when both are gone. Returns at once when they already are.
[[nodiscard]] Result<void> end_run(const RunDirectory& run);

// As end_run(), but the task first gets its own kill signal and a few seconds to end.
[[nodiscard]] Result<void> shut_down_run(const RunDirectory& run);

// The runs that a task directory knows of, by attempt.
[[nodiscard]] std::map<std::uint64_t, RunDirectory> runs_in(const std::string& task_dir);

// Ends every run that a task directory knows of, except one. For an allocation that is destroyed,
// and before another attempt starts: a task directory holds at most one running task.
[[nodiscard]] Result<void> end_runs(const std::string& task_dir, const std::string& except = {});

}  // namespace drover::drivers
