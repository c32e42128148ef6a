// Container engines may start after the agent, end, and come back: what a node tells of them is
// looked at again now and then.
#pragma once

#include <map>
#include <string>

#include "drivers/registry.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

using EngineFacts = std::map<std::string, drivers::DriverFingerprint>;  // by driver

// Asks each engine, which may take seconds.
[[nodiscard]] EngineFacts look_at_engines(const drivers::DriverRegistry& registry);
// False where the node tells all of it already.
[[nodiscard]] bool renew_engines(schema::Node& node, const EngineFacts& engines);
// Replaces what the node tells under these names.
void set_attributes(schema::Node& node, const std::map<std::string, std::string>& attributes);

}  // namespace drover::agent
