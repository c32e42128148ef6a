// Detects OOM kills in a container's cgroup. Podman does not report them on cgroup v1 hosts, but
// the kernel does while the cgroup exists.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

class MemoryWatch {
public:
    // Returns null if the process has no v1 memory cgroup or OOM notifications are unavailable.
    [[nodiscard]] static std::unique_ptr<MemoryWatch> of(pid_t process);

    // Whether an OOM kill happened. Call this shortly after the cgroup's last process has exited.
    [[nodiscard]] bool was_oom_killed();

private:
    MemoryWatch(std::string group, UniqueFd events)
        : group_{std::move(group)}, events_{std::move(events)} {}

    std::string group_;
    UniqueFd events_;
};

}  // namespace drover::drivers
