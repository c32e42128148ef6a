// Implements `sim timeline`.
#include "sim/cli/commands.hpp"

namespace drover::sim {

int timeline_command(const Arguments& /*arguments*/) { return exit_usage; }

}  // namespace drover::sim
