// Listens on a Unix socket in a directory that a task owns.
#pragma once

#include <string>

#include "io/os/files/posix.hpp"

namespace drover::agent {

// Replaces an earlier socket. Errc::unsupported means that this is not Linux.
[[nodiscard]] Result<drivers::UniqueFd> listen_in(const std::string& path, const std::string& name);

}  // namespace drover::agent
