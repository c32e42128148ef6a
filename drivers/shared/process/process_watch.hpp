// Waits for the end of one process without a thread of its own.
#pragma once

#include <functional>
#include <memory>

#include "io/os/processes/process.hpp"
#include "io/runtime/strand.hpp"

namespace drover::drivers {

// Calls `on_end` on the strand once the process has ended, and may repeat that until the result is
// released. Returns Errc::not_found if it has already ended. The strand must outlive the result.
[[nodiscard]] Result<std::shared_ptr<void>> watch_end_of(const ProcessId& process,
                                                         io::Strand& strand,
                                                         std::function<void()> on_end);

}  // namespace drover::drivers
