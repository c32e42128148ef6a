// Implements `sim coverage`.
#include "sim/cli/commands.hpp"

namespace drover::sim {

int coverage_command(const Arguments& /*arguments*/) { return exit_usage; }

}  // namespace drover::sim
