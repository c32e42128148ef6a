// See agent/main/hidden_commands.hpp. macOS runs no tasks.
#include "agent/main/hidden_commands.hpp"

namespace drover::agent {

std::optional<int> run_task_helper(int /*argc*/, char** /*argv*/) { return std::nullopt; }

}  // namespace drover::agent
