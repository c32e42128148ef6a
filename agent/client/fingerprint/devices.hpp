// Devices, between what this machine has and what servers and jobs say of them.
#pragma once

#include "drivers/shared/plugin/driver.hpp"

namespace drover::schema {
class Allocation;
class Node;
}  // namespace drover::schema

namespace drover::agent {

void fill_devices(schema::Node& node);
// Variables by which the task finds the devices that it was given.
void add_devices(const schema::Allocation& allocation, drivers::TaskSpec& spec);

}  // namespace drover::agent
