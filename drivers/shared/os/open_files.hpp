// How many files this process may hold open. An agent needs far more than a program usually gets;
// its tasks keep what the agent was started with, because some programs break above 1024.
#pragma once

#include <cstdint>

namespace drover::drivers {

// Raises the soft limit of this process to its hard limit.
void raise_open_files();

// The soft limit that this process was started with: what a task gets.
[[nodiscard]] std::int64_t open_files_of_tasks();

}  // namespace drover::drivers
