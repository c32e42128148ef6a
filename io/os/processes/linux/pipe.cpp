// Makes the pipes that connect a program to the one that starts it.
#include <fcntl.h>
#include <unistd.h>

#include <array>

#include "io/os/processes/spawn.hpp"

namespace drover::drivers {

Pipe make_pipe() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {};
    return {UniqueFd{ends[0]}, UniqueFd{ends[1]}};
}

}  // namespace drover::drivers
