// The desktop of io/os/terminal.hpp.
#include <cstdlib>

#include "io/os/terminal.hpp"

namespace drover::os {

std::vector<std::string> browser_command() { return {"xdg-open"}; }

bool has_desktop() {
    return std::getenv("DISPLAY") != nullptr || std::getenv("WAYLAND_DISPLAY") != nullptr;
}

}  // namespace drover::os
