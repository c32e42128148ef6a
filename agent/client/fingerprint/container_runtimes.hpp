// Fingerprints container runtimes again periodically, because a runtime may start, stop or restart
// while the agent runs.
#pragma once

#include <map>
#include <string>

#include "drivers/registry.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

using RuntimeFingerprints = std::map<std::string, drivers::DriverFingerprint>;  // by driver

// Queries each container runtime, which may take several seconds.
[[nodiscard]] RuntimeFingerprints fingerprint_runtimes(const drivers::DriverRegistry& registry);
// Adds or replaces one driver. An unchanged fingerprint leaves the node unchanged.
void put_driver(schema::Node& node, const std::string& name, const drivers::DriverFingerprint& now);
// Updates the node's driver information. Returns false if no driver's health has changed.
[[nodiscard]] bool update_runtimes(schema::Node& node, const RuntimeFingerprints& engines);

}  // namespace drover::agent
