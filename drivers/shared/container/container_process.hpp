// Tracks a container's main process through /proc, to detect the container's exit while the runtime
// is unreachable.
#pragma once

#include <string>

#include "drivers/shared/plugin/config.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {

struct ContainerProcess {
    ProcessId id;  // the PID is 0 if unknown
    // Whether the process's cgroup path contains the container ID. If it does not, the runtime may
    // be reporting PIDs from another PID namespace.
    bool is_verified = false;
    bool is_of_earlier_boot = false;

    [[nodiscard]] bool has_ended() const { return is_verified && !is_alive(id); }

    // Identifies the process from the runtime's inspect response and saves the result in `folder`.
    [[nodiscard]] static ContainerProcess record(const ConfigValue& container,
                                                 const std::string& folder);
    [[nodiscard]] static ContainerProcess read(const std::string& folder);
};

}  // namespace drover::drivers
