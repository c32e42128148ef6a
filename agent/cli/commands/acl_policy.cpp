#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> acl_policy_commands() { return {}; }

}  // namespace drover::agent::cli
