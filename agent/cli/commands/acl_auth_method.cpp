#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {

std::vector<Command> acl_auth_method_commands() { return {}; }

}  // namespace drover::agent::cli
