// Lets a node supervise the tasks that it has taken over from Nomad. Only Linux has such tasks.
#pragma once

#include "drivers/registry.hpp"

namespace drover::agent {

// Call this before a plugin can replace the built-in Docker driver.
void add_adopted_driver(drivers::DriverRegistry& registry);

}  // namespace drover::agent
