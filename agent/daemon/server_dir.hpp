// server.data_dir: the folder `server` in data_dir becomes a symbolic link to it, so that the
// commands that work on a data_dir find the server's files too.
#pragma once

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

// Does nothing without the key. It refuses to let a server begin anew beside its earlier state.
[[nodiscard]] Result<void> link_server_folder(const Config& config);

}  // namespace drover::agent
