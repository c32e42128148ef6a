// Implements `sim state`.
#include "sim/cli/commands.hpp"

namespace drover::sim {

int state_command(const Arguments& /*arguments*/) { return exit_usage; }

}  // namespace drover::sim
