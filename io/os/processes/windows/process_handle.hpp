// Opens a process by its identity.
#pragma once

#include "io/os/processes/process.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::drivers {

// Returns no handle if the process has ended. SYNCHRONIZE and the right to query are added.
[[nodiscard]] os::Handle open_process(const ProcessId& process, DWORD access = 0);

}  // namespace drover::drivers
