#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> var_lock_commands() { return {}; }

}  // namespace drover::agent::cli
