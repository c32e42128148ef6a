// The command itself, on its way into the task.
#pragma once

#include <sys/types.h>

#include <string_view>
#include <vector>

#include "drivers/shared/alloc_exec/helper.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

struct Entrant {
    pid_t pid = 0;  // which leads a session of its own
    // Our ends of its input, output and errors; with a terminal, the one end of that.
    std::vector<UniqueFd> streams;
};

// The program runs when this returns. Only for a process of one thread.
[[nodiscard]] Result<Entrant> let_in(const EntranceOrder& order);

// One packet, with descriptors. False when nobody is left to take it.
[[nodiscard]] bool send_with(int socket, std::string_view packet,
                             const std::vector<UniqueFd>& descriptors);
struct Packet {
    std::string bytes;  // empty: the other end is closed
    std::vector<UniqueFd> descriptors;
};
[[nodiscard]] Result<Packet> receive_with(int socket);

}  // namespace drover::drivers
