// The keeper is the first process in a task's own world: it furnishes that world, takes the place
// of init there, and ends with its executor. The task then enters as a second process, and stays
// the executor's child: its signals and its exit status need no translation.
#pragma once

#include <sys/types.h>

#include "drivers/shared/isolation/isolation.hpp"
#include "drivers/shared/os/posix.hpp"
#include "drivers/shared/os/user.hpp"

namespace drover::drivers {

// The caller moves into the network namespace of that path; none when it is empty.
[[nodiscard]] Result<void> join_network(const std::string& path);

class Keeper {
public:
    // From here on until finish(), processes are born into the task's world. What goes wrong there
    // is written to `failure`. `network` is the path of a namespace, or empty.
    [[nodiscard]] static Result<Keeper> start(const Isolation& isolation, const UserIds& user,
                                              const std::string& network, int failure);
    [[nodiscard]] Result<void> finish();

    // For the task's process: waits for the keeper. False when it has failed, and said why.
    [[nodiscard]] bool is_ready();
    [[nodiscard]] Result<void> join();

private:
    UniqueFd own_processes_;
    UniqueFd process_;
    UniqueFd ready_;
    int spaces_ = 0;
};

}  // namespace drover::drivers
