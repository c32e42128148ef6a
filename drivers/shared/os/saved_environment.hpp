// Keeps a task's environment in a memory file of its executor, where `alloc exec` reads it.
//
// /proc/PID/environ is no substitute: it is empty while a process calls execve, and servers such as
// nginx overwrite it with their title. A file on disk would expose the task's secrets.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io/os/processes/process.hpp"

namespace drover::drivers {

// The environment stays available until the returned file is closed.
[[nodiscard]] Result<UniqueFd> save_environment(const std::vector<std::string>& environment);

// Returns nothing if `owner` has ended or has saved none, like the executors before 0.4.0.
[[nodiscard]] std::optional<std::vector<std::string>> saved_environment(const ProcessId& owner);

}  // namespace drover::drivers
