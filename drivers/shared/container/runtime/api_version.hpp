// Chooses the version of Docker's API that the driver and a container runtime both support.
#pragma once

#include <string_view>

namespace drover::drivers {

// Takes the body of the runtime's /version response and returns the minor version, such as 41 for
// 1.41. Returns 0 if the runtime reports no version; requests are then sent without one.
[[nodiscard]] int choose_api_version(std::string_view answer);

}  // namespace drover::drivers
