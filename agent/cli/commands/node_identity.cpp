#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> node_identity_commands() { return {}; }

}  // namespace drover::agent::cli
