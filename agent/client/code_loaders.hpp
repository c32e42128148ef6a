// Knows the environment variables with which common runtimes and tools load code.
#pragma once

#include <string_view>

namespace drover::agent {

// A job that sets such a variable would choose the code of a program that runs as the agent's user.
[[nodiscard]] bool loads_code(std::string_view variable);

}  // namespace drover::agent
