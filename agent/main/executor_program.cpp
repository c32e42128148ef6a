// The entry point of the embedded executor, which supervises tasks and runs `alloc exec` commands.
// It contains only these hidden commands of the agent, so it starts quickly and uses little memory.
#include <sys/prctl.h>

#include <cstdlib>
#include <string_view>

#include "drivers/shared/alloc_exec/helper.hpp"
#include "drivers/shared/executor/executor.hpp"
#include "drivers/shared/logs/log_monitor.hpp"

int main(int argc, char** argv) {
    ::prctl(PR_SET_NAME, "drover-executor");  // the default name would be a descriptor number
    const std::string_view command = argc > 1 ? argv[1] : "";
    // _Exit skips the exit handlers, because the leak sanitizer's handler hangs inside a task's PID
    // namespace.
    if (command == "entrance") std::_Exit(drover::drivers::exec_helper_main(argc - 1, argv + 1));
    if (command == "log-monitor") std::_Exit(drover::drivers::log_monitor_main(argc - 1, argv + 1));
    const int left_out = command == "executor" ? 1 : 0;
    return drover::drivers::executor_main(argc - left_out, argv + left_out);
}
