// The named kernel objects through which any agent reaches an executor.
#pragma once

#include <string>

#include "io/os/processes/process.hpp"

namespace drover::drivers {

struct ControlNames {
    // Global names reach across sessions, as from a service to an agent in a console.
    explicit ControlNames(const ProcessId& executor)
        : job{L"Global\\drover-" + std::to_wstring(executor.pid) + L"-" +
              std::to_wstring(executor.start_ticks)},
          interrupt{job + L"-interrupt"},
          kill{job + L"-kill"} {}

    std::wstring job;        // holds all processes of the task
    std::wstring interrupt;  // an event; the executor then sends Ctrl-C
    std::wstring kill;       // a timer; the executor then ends the job
};

}  // namespace drover::drivers
