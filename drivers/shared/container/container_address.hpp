// Finds the IP address that services use for a container with its own network.
#pragma once

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// `container` is the runtime's inspect response.
[[nodiscard]] TaskAddress address_of_container(const ConfigValue& container,
                                               const ContainerSpec& order);

}  // namespace drover::drivers
