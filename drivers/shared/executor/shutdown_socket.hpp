// Asks a task to shut down by writing a line to its Unix socket instead of sending a signal.
#pragma once

#include <string>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

// Returns the connection, or an invalid descriptor if nothing listens. Keep the connection open
// until the task exits, since the task may read the line late. A symlink at `path` is not followed,
// because the task may have planted it.
[[nodiscard]] UniqueFd send_shutdown_line(const std::string& path, const std::string& line);

}  // namespace drover::drivers
