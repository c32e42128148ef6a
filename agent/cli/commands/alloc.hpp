// Parts of the table of `drover alloc`, each in a file of its own.
#pragma once

#include <vector>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

[[nodiscard]] std::vector<Command> alloc_fs_commands();
[[nodiscard]] std::vector<Command> alloc_task_commands();
[[nodiscard]] std::vector<Command> alloc_exec_commands();
[[nodiscard]] std::vector<Command> alloc_check_commands();

// For `alloc status`. It prints nothing where there are no checks, or the node does not answer.
void print_check_table(const Invocation& invocation, const schema::JsonValue& allocation);

}  // namespace drover::agent::cli
