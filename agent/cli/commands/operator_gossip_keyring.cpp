#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> operator_gossip_keyring_commands() { return {}; }

}  // namespace drover::agent::cli
