// `sim upgrade-proof`.
#pragma once

#include "sim/cli/command_line.hpp"

namespace drover::sim {

// The exit code.
[[nodiscard]] int prove_upgrade(const Arguments& arguments);

}  // namespace drover::sim
