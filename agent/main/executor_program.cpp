// What tasks run under, and what lets further commands into them: the agent's hidden commands
// alone, as a program that starts at once and takes little memory.
#include <sys/prctl.h>

#include <cstdlib>
#include <string_view>

#include "drivers/shared/alloc_exec/helper.hpp"
#include "drivers/shared/executor/executor.hpp"

int main(int argc, char** argv) {
    ::prctl(PR_SET_NAME, "drover-executor");  // it was started by a number
    const std::string_view command = argc > 1 ? argv[1] : "";
    // It skips exit handlers: that of the leak sanitizer hangs inside a task's PID namespace.
    if (command == "entrance") std::_Exit(drover::drivers::entrance_main(argc - 1, argv + 1));
    const int left_out = command == "executor" ? 1 : 0;
    return drover::drivers::executor_main(argc - left_out, argv + left_out);
}
