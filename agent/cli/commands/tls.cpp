#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> tls_commands() { return {}; }

}  // namespace drover::agent::cli
