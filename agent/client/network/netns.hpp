// Creates and removes persistent network namespaces. Each namespace is bind-mounted on a file, so
// it exists even while no process runs in it.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::network {

// Creates a namespace with its loopback interface up. The directory is set up as `ip netns` does
// it, so that command lists the namespace too.
[[nodiscard]] Result<void> create_netns(const std::string& folder, const std::string& name);
// Removing a namespace that does not exist succeeds.
[[nodiscard]] Result<void> remove_netns(const std::string& path);
// Returns false if no namespace is mounted on the file, as after a reboot.
[[nodiscard]] bool netns_exists(const std::string& path);

// Gives an existing namespace this name too, which keeps it alive.
[[nodiscard]] Result<void> bind_netns(const std::string& source, const std::string& folder,
                                      const std::string& name);

}  // namespace drover::network
