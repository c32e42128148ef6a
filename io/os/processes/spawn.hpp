// The one way in which the agent starts a program. The program begins with default signal handling,
// although the agent blocks and ignores some signals.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

struct Spawn {
    static constexpr int null_device = -1, inherited = -2;

    // The program and its arguments. A name without a slash is searched in the agent's PATH. A
    // program below /proc/self is named "drover" in process listings.
    std::vector<std::string> command;
    // What the program gets as its descriptors 0, 1, 2 and so on.
    std::vector<int> descriptors{null_device, null_device, null_device};
    // nullopt passes on the agent's environment.
    std::optional<std::vector<std::string>> environment{std::in_place};
    std::string directory{};  // empty means the agent's working directory
    bool has_own_group{};
    // Also closes the descriptors that a library has opened without O_CLOEXEC.
    bool closes_other_descriptors{};
};

// The error says that `what` cannot be started, and why.
[[nodiscard]] Result<pid_t> spawn_program(const Spawn& plan, const std::string& what = "");
// Waits for a child to end, and returns its status as waitpid() does, or its exit code on Windows.
int wait_for_child(pid_t child);

struct Pipe {
    UniqueFd reads, writes;
};
// Both ends are invalid after a failure. macOS lacks this function.
[[nodiscard]] Pipe make_pipe();

}  // namespace drover::drivers
