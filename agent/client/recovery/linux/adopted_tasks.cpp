#include "agent/client/recovery/adopted_tasks.hpp"

#include "drivers/adopted/adopted_driver.hpp"

namespace drover::agent {

void add_adopted_driver(drivers::DriverRegistry& registry) {
    registry.add_adopted(drivers::make_adopted_driver(*registry.find("docker")));
}

}  // namespace drover::agent
