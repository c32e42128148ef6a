// The handle of a task that Nomad has started.
#pragma once

#include "drivers/shared/plugin/driver.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {

struct AdoptedTask {
    // A process of Nomad that serves the task until it ends. The PID is 0 if there is none.
    struct Helper {
        ProcessId process{};
        std::string socket{};
    };

    std::string driver;
    ProcessId process{};
    std::string container{}, pause_container{};
    std::string task_dir{}, node{};
    Helper executor{}, container_logger{}, log_monitor{};

    [[nodiscard]] TaskHandle handle() const;
    [[nodiscard]] static AdoptedTask of(const TaskHandle& handle);
};

}  // namespace drover::drivers
