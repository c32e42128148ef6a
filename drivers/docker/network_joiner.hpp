// Runs a helper container in an allocation's existing network namespace. Docker cannot join a
// namespace by path, so the task's container joins the helper's network instead.
#pragma once

#include <string>

#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Starts the helper and waits until it has joined the namespace. The helper must run as long as the
// task's container, or Docker reports no statistics for that container. The task's container
// inherits `hostname` from the helper.
[[nodiscard]] Result<std::string> start_network_joiner(RuntimeApi& engine, const TaskSpec& spec,
                                                       const std::string& image,
                                                       const std::string& folder,
                                                       const std::string& hostname = "");

// Removes all helpers of the task. The sweep for dangling containers catches any failed removal.
void remove_network_joiners(RuntimeApi& engine, const TaskSpec& spec);

}  // namespace drover::drivers
