// Implements `sim crash-points`.
#include "sim/cli/commands.hpp"

namespace drover::sim {

int crash_points_command(const Arguments& /*arguments*/) { return exit_usage; }

}  // namespace drover::sim
