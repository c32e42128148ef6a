// Chooses the version of Docker's API that the driver and a container runtime both support.
#pragma once

#include <string_view>

namespace drover::drivers {

// Takes the body of the runtime's answer to /version, and returns the minor version: 41 for 1.41.
// It is 0 if the runtime names none; requests then name none either.
[[nodiscard]] int choose_api_version(std::string_view answer);

}  // namespace drover::drivers
