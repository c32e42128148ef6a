// The program that tasks run under. The agent carries it inside itself: the two always fit each
// other, whatever is installed meanwhile, and it starts in a tenth of the time that the agent's own
// binary takes, because it needs few libraries.
#pragma once

#include <string>

namespace drover::drivers {

// Its path, which can be executed for as long as this process lives: the agent's own binary, which
// knows the same commands, where none is carried or the kernel executes nothing from memory.
[[nodiscard]] const std::string& carried_program();

}  // namespace drover::drivers
