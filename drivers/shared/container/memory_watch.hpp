// Whether the kernel killed something in a process's control group for want of memory. Podman does
// not tell it on machines with control groups of the first version; the kernel does, while the
// group exists.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

class MemoryWatch {
public:
    // Null where the process has no such group, or the kernel tells nothing of it.
    [[nodiscard]] static std::unique_ptr<MemoryWatch> of(pid_t process);

    // A moment after the group's last process has ended.
    [[nodiscard]] bool was_short();

private:
    MemoryWatch(std::string group, UniqueFd events)
        : group_{std::move(group)}, events_{std::move(events)} {}

    std::string group_;
    UniqueFd events_;
};

}  // namespace drover::drivers
