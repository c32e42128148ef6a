// Declares the `drover alloc` subcommands that have their own source files.
#pragma once

#include <vector>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

[[nodiscard]] std::vector<Command> alloc_fs_commands();
[[nodiscard]] std::vector<Command> alloc_task_commands();
[[nodiscard]] std::vector<Command> alloc_exec_commands();
[[nodiscard]] std::vector<Command> alloc_check_commands();
[[nodiscard]] Command alloc_logs_command();

// Prints the health checks for `alloc status`. Prints nothing if the allocation has no checks or
// its node does not respond.
void print_check_table(const Invocation& invocation, const schema::JsonValue& allocation);

}  // namespace drover::agent::cli
