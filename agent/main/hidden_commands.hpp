// The commands with which the agent starts its own helpers.
#pragma once

#include <optional>

namespace drover::agent {

// Returns the exit code, or nothing if the arguments name no helper of tasks.
[[nodiscard]] std::optional<int> run_task_helper(int argc, char** argv);

}  // namespace drover::agent
