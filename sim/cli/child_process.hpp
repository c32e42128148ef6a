// Runs a computation in a child process, so that `sim` survives an engine that crashes or hangs.
#pragma once

#include <functional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::sim {

// Returns what `compute` returns. If the child dies, the error holds what it has printed, and has
// the code timed_out if its time was up. The caller must have no other threads.
[[nodiscard]] Result<std::string> in_child_process(Duration limit,
                                                   const std::function<std::string()>& compute);

}  // namespace drover::sim
