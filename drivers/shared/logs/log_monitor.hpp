// Copies the FIFOs that a driver plugin's task writes to into the task's log files. The monitor is
// a process of its own, so no output is lost while the agent or the plugin is away.
#pragma once

#include <string>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Makes the FIFOs `stdout` and `stderr` in `directory`, and runs `program log-monitor`.
[[nodiscard]] Result<void> start_log_monitor(const std::string& program,
                                             const std::string& directory, const TaskSpec& spec);
// Returns when the monitor has copied the rest. A monitor also ends when its directory is removed.
void stop_log_monitor(const std::string& directory);
int log_monitor_main(int argc, char** argv);

}  // namespace drover::drivers
