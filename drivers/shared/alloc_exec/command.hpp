// Forks the command of `alloc exec` and moves it into the task's context.
#pragma once

#include <sys/types.h>

#include <string_view>
#include <vector>

#include "drivers/shared/alloc_exec/helper.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

struct SpawnedCommand {
    pid_t pid = 0;  // the command is also a session leader
    // The helper's ends of stdin, stdout and stderr, or the pty master alone.
    std::vector<UniqueFd> streams;
};

// Returns once the program is running. The calling process must be single-threaded.
[[nodiscard]] Result<SpawnedCommand> spawn_in_task(const ExecHelperRequest& order);

// Sends one packet with file descriptors attached. Returns false if the peer is gone.
[[nodiscard]] bool send_with(int socket, std::string_view packet,
                             const std::vector<UniqueFd>& descriptors);
struct Packet {
    std::string bytes;  // empty if the peer has closed the socket
    std::vector<UniqueFd> descriptors;
};
[[nodiscard]] Result<Packet> receive_with(int socket);

}  // namespace drover::drivers
