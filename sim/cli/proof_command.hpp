// Implements the `sim upgrade-proof` command.
#pragma once

#include "sim/cli/command_line.hpp"

namespace drover::sim {

// Returns the exit code.
[[nodiscard]] int prove_upgrade(const Arguments& arguments);

}  // namespace drover::sim
