#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> operator_root_keyring_commands() { return {}; }

}  // namespace drover::agent::cli
