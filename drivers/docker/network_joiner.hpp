// A helper container in the network that an allocation has already. The task's container joins it
// there, which is the only way that Docker offers.
#pragma once

#include <string>

#include "drivers/shared/container/engine_api.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Starts it and waits until it is in the network. It must run as long as the container that joins
// it, or Docker has no statistics for that one. Docker gives that container its `hostname`.
[[nodiscard]] Result<std::string> start_network_joiner(EngineApi& engine, const TaskSpec& spec,
                                                       const std::string& image,
                                                       const std::string& folder,
                                                       const std::string& hostname = "");

// All of this task. The sweep for dangling containers finds those that the engine fails to remove.
void remove_network_joiners(EngineApi& engine, const TaskSpec& spec);

}  // namespace drover::drivers
