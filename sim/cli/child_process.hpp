// Runs a computation in a child process, so that `sim` survives an engine that crashes or hangs.
#pragma once

#include <functional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "sim/run/run.hpp"

namespace drover::sim {

// Returns what `compute` returns. If the child dies, the error holds what it has printed, and has
// the code timed_out if its time was up. The caller must have no other threads.
[[nodiscard]] Result<std::string> in_child_process(Duration limit,
                                                   const std::function<std::string()>& compute);

// The same for a run, whose progress is printed under `name`. The report holds only the verdict and
// the failure. An exception becomes the error.
[[nodiscard]] Result<RunReport> run_in_child(
    const std::string& name, Duration limit,
    const std::function<RunReport(const RunProgress&)>& run);

}  // namespace drover::sim
