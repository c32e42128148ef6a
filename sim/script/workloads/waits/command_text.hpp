// Reads a command line as a POSIX shell does, as far as the commands of waits need it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::sim {

using ShellWords = std::vector<std::string>;

// Returns the words of each command between `&&`. Anything that a shell would expand is an error.
[[nodiscard]] Result<std::vector<ShellWords>> shell_commands(std::string_view line);

}  // namespace drover::sim
