// What a process has around it, and how another one comes to stand in the same place: namespaces,
// root, working directory, control groups, limits, user, groups and powers. Read from /proc.
#pragma once

#include <sched.h>
#include <sys/resource.h>
#include <sys/types.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "drivers/shared/os/posix.hpp"
#include "drivers/shared/os/process.hpp"

namespace drover::drivers {

struct Credentials {
    std::array<uid_t, 3> user{};   // real, effective, saved
    std::array<gid_t, 3> group{};  // likewise
    std::vector<gid_t> groups;
    // Bit by bit as the kernel numbers them.
    std::uint64_t inheritable = 0, permitted = 0, effective = 0, bounding = 0, ambient = 0;
    bool no_new_privileges = false;
    int system_call_filters = 0;
    mode_t umask = 022;

    // From /proc/<pid>/status.
    [[nodiscard]] static Result<Credentials> parse(const std::string& status);
};

// Only for a process of one thread.
class Surroundings {
public:
    // Errors: not_found once it has ended, permission_denied where we may not look.
    [[nodiscard]] static Result<Surroundings> of(const ProcessId& process);

    // Children that are forked from here on are born among the processes that it sees.
    [[nodiscard]] Result<void> join_processes() const;
    // The caller's place from here on. Its descriptors stay open and its rights as they are.
    [[nodiscard]] Result<void> enter() const;
    // No more rights than it has, nor any way to more. The last step: little can be done after it.
    [[nodiscard]] Result<void> take_rights() const;

    // That it was started with.
    [[nodiscard]] const std::vector<std::string>& environment() const { return environment_; }
    [[nodiscard]] const Credentials& credentials() const { return credentials_; }

private:
    struct Space {
        int kind;
        std::string name;
        UniqueFd file;
    };

    [[nodiscard]] Result<void> find_spaces(const std::string& proc);
    [[nodiscard]] Result<void> find_control_groups(const std::string& proc);
    void read_limits(pid_t pid);
    [[nodiscard]] Result<void> take_limits() const;

    std::vector<Space> spaces_;  // those that differ from ours
    UniqueFd root_;              // none: it is ours
    UniqueFd directory_;
    std::vector<std::pair<std::string, UniqueFd>> control_groups_;  // to write ourselves into
    std::vector<std::pair<int, rlimit>> limits_;
    std::vector<cpu_set_t> cores_;  // as one mask
    std::optional<int> niceness_;
    std::string oom_score_;
    std::vector<std::string> environment_;
    Credentials credentials_;
    int own_filters_ = 0;  // of system calls, on whoever reads this
};

}  // namespace drover::drivers
