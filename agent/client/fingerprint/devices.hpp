// Registers the machine's devices in the node, and passes allocated devices to tasks.
#pragma once

#include "drivers/shared/plugin/driver.hpp"

namespace drover::schema {
class Allocation;
class Node;
}  // namespace drover::schema

namespace drover::agent {

void fill_devices(schema::Node& node);
// Adds the environment variables through which the task finds its allocated devices.
void add_devices(const schema::Allocation& allocation, drivers::TaskSpec& spec);

}  // namespace drover::agent
