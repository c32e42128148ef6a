// What keeps a task apart from its host: its own processes, shared memory and host name, a root of
// its own with nothing in it but what is listed here, and few of root's powers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/os/record.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

struct Isolation {
    std::string task_dir;               // on the host; becomes the root
    std::string alloc_dir;              // becomes /alloc
    std::vector<TaskMount> host_paths;  // those that do not exist are left out
    std::vector<TaskMount> volumes;
    std::string hostname;     // empty: the host's
    std::string hosts_file;   // becomes /etc/hosts; empty: the host's
    std::string resolv_conf;  // likewise
    // Bit by bit as the kernel numbers them: what a task holds that runs as root, or as another.
    std::uint64_t capabilities_of_root = 0;
    std::uint64_t capabilities_of_others = 0;
    bool sees_host_processes = false;
    bool shares_host_memory = false;  // System V IPC, message queues and /dev/shm
    bool pivots = true;  // otherwise the host's files stay mounted underneath, out of sight

    // Part of an order's record.
    void add_to(Record& record) const;
    [[nodiscard]] static Result<Isolation> read_from(const Record& record);
};

// Whether the agent may make namespaces here; the error says what is missing.
[[nodiscard]] Result<void> can_isolate();

}  // namespace drover::drivers
