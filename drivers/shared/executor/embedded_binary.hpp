// Provides the executor binary that is embedded in the agent. Embedding guarantees matching
// versions even if the package is upgraded while the agent runs. The executor links few libraries,
// so it starts in a tenth of the agent's time.
#pragma once

#include <string>

namespace drover::drivers {

// Returns a path to the executor that stays valid for the life of this process. If no executor is
// embedded or the kernel cannot execute from memory, returns the agent's own binary, which has the
// same subcommands.
[[nodiscard]] const std::string& embedded_binary_path();

}  // namespace drover::drivers
