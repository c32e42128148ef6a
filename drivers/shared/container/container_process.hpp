// The main process of a container as the kernel knows it. It shows that a container has ended when
// its runtime does not answer.
#pragma once

#include <string>

#include "drivers/shared/os/process.hpp"
#include "drivers/shared/plugin/config.hpp"

namespace drover::drivers {

struct ContainerProcess {
    ProcessId id;  // the pid is 0 if it is unknown
    // Its control group names the container. Otherwise the runtime's pids may be those of another
    // PID namespace.
    bool is_verified = false;
    bool is_of_earlier_boot = false;

    [[nodiscard]] bool has_ended() const { return is_verified && !is_alive(id); }

    // Takes the runtime's description of the container, and stores the result in `folder`.
    [[nodiscard]] static ContainerProcess record(const ConfigValue& container,
                                                 const std::string& folder);
    [[nodiscard]] static ContainerProcess read(const std::string& folder);
};

}  // namespace drover::drivers
