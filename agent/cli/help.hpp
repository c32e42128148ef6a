// Prints the help: the overview, the list of a command group, and the help of one command.
#pragma once

#include <ostream>
#include <string_view>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// Prints the output of plain `drover`: the first steps, then the command groups.
void print_overview(std::ostream& out);
// Lists the commands whose names start with `words`, such as "job" or "operator raft".
void print_commands_of(std::ostream& out, std::string_view words);
void print_help(std::ostream& out, const Command& command);

}  // namespace drover::agent::cli
