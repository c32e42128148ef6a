// Starts the init process of an isolated task. That process sets up the task's namespaces and
// mounts, reaps orphans, and exits with the executor. The task joins the namespaces as their second
// process and stays a child of the executor, so its signals and exit status need no forwarding.
#pragma once

#include <sys/types.h>

#include "drivers/shared/isolation/isolation.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/user.hpp"

namespace drover::drivers {

// Moves the calling process into the network namespace at `path`. Does nothing for an empty path.
[[nodiscard]] Result<void> join_network(const std::string& path);

class InitProcess {
public:
    // Forks the init process. Until finish(), children of the caller are created in the task's PID
    // namespace. Setup errors are written to the descriptor `failure`. `network` is the path of a
    // network namespace, or empty.
    [[nodiscard]] static Result<InitProcess> start(const Isolation& isolation, const UserIds& user,
                                                   const std::string& network, int failure);
    [[nodiscard]] Result<void> finish();

    // Waits, in the task's process, until the init process has finished the setup. Returns false if
    // the setup failed; the reason has then been written to `failure`.
    [[nodiscard]] bool is_ready();
    [[nodiscard]] Result<void> join();

private:
    UniqueFd own_processes_;
    UniqueFd process_;
    UniqueFd ready_;
    int namespaces_ = 0;
};

}  // namespace drover::drivers
