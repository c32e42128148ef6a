// Implements the `sim upgrade-proof` command.
#pragma once

#include "sim/cli/arguments.hpp"

namespace drover::sim {

// Returns the exit code.
[[nodiscard]] int prove_upgrade(const Arguments& arguments);

}  // namespace drover::sim
