// Implements server.data_dir. The directory `server` in data_dir becomes a symbolic link to it, so
// that offline commands which take a data_dir also find the server's files.
#pragma once

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

// Does nothing if server.data_dir is not set. Fails if the server would start empty although it has
// earlier state elsewhere.
[[nodiscard]] Result<void> link_server_folder(const Config& config);

}  // namespace drover::agent
