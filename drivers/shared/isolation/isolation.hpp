// Describes how a task is isolated from the host: its PID, IPC and UTS namespaces, the contents of
// its root file system, and its capabilities.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/os/record.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

struct Isolation {
    std::string task_dir;               // host path that becomes the task's root
    std::string alloc_dir;              // host path that is mounted at /alloc
    std::vector<TaskMount> host_paths;  // paths that do not exist are skipped
    std::vector<TaskMount> volumes;
    std::string hostname;     // empty means the host's name
    std::string hosts_file;   // mounted at /etc/hosts; empty means the host's file
    std::string resolv_conf;  // mounted at /etc/resolv.conf; empty means the host's file
    // Capability bit masks for a task that runs as root, and for one that runs as another user.
    std::uint64_t capabilities_of_root = 0;
    std::uint64_t capabilities_of_others = 0;
    bool sees_host_processes = false;
    bool shares_host_memory = false;  // covers System V IPC, message queues and /dev/shm
    bool pivots = true;  // false uses chroot, which leaves the host's mounts in the namespace

    // Serializes the settings into the record of a TaskOrder.
    void add_to(Record& record) const;
    [[nodiscard]] static Result<Isolation> read_from(const Record& record);
};

// Checks that the agent may create namespaces. The error says what is missing.
[[nodiscard]] Result<void> can_isolate();

}  // namespace drover::drivers
