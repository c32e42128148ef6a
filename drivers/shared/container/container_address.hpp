// The address at which services reach a container that has a network of its own.
#pragma once

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// `container` is the engine's description of it.
[[nodiscard]] TaskAddress address_of_container(const ConfigValue& container,
                                               const ContainerOrder& order);

}  // namespace drover::drivers
