// The desktop of io/os/terminal.hpp.
#include <cstdlib>

#include "io/os/terminal.hpp"

namespace drover::os {

std::vector<std::string> browser_command() { return {"open"}; }

bool has_desktop() { return std::getenv("SSH_CONNECTION") == nullptr; }

}  // namespace drover::os
