#include "agent/main/hidden_commands.hpp"

#include <cstdlib>
#include <string_view>

#include "drivers/shared/alloc_exec/helper.hpp"
#include "drivers/shared/executor/executor.hpp"
#include "drivers/shared/logs/log_monitor.hpp"

namespace drover::agent {

// executor_program.cpp says why two of them skip the exit handlers.
std::optional<int> run_task_helper(int argc, char** argv) {
    const std::string_view name = argc > 1 ? argv[1] : "";
    if (name == "executor") return drivers::executor_main(argc - 1, argv + 1);
    if (name == "entrance") std::_Exit(drivers::exec_helper_main(argc - 1, argv + 1));
    if (name == "log-monitor") std::_Exit(drivers::log_monitor_main(argc - 1, argv + 1));
    return std::nullopt;
}

}  // namespace drover::agent
