#include "agent/main/hidden_commands.hpp"

#include <string_view>

#include "drivers/shared/executor/executor.hpp"

namespace drover::agent {

std::optional<int> run_task_helper(int argc, char** argv) {
    if (argc < 2 || std::string_view{argv[1]} != "executor") return std::nullopt;
    return drivers::executor_main(argc - 1, argv + 1);
}

}  // namespace drover::agent
