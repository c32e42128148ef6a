// Network namespaces that stand by themselves: each is a file that it is mounted on, and lives as
// long as that, whoever runs in it.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::network {

// Its loopback is up. The folder is made as `ip netns` does it, which lists them too.
[[nodiscard]] Result<void> make_space(const std::string& folder, const std::string& name);
// One that is not there is a success.
[[nodiscard]] Result<void> end_space(const std::string& path);
// False for a file that a restart of the machine has left without one.
[[nodiscard]] bool space_stands(const std::string& path);

}  // namespace drover::network
