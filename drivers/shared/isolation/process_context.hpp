// Reads the context of a process from /proc so that another process can adopt it: namespaces, root,
// working directory, cgroups, resource limits, user, groups and capabilities.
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

#include "io/os/files/posix.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {

struct Credentials {
    std::array<uid_t, 3> user{};   // real, effective, saved
    std::array<gid_t, 3> group{};  // real, effective, saved
    std::vector<gid_t> groups;
    // Capability sets, as bit masks indexed by the kernel's capability numbers.
    std::uint64_t inheritable = 0, permitted = 0, effective = 0, bounding = 0, ambient = 0;
    bool no_new_privileges = false;
    int system_call_filters = 0;
    mode_t umask = 022;

    // Parses the contents of /proc/<pid>/status.
    [[nodiscard]] static Result<Credentials> parse(const std::string& status);
};

// Only a single-threaded process can adopt a context.
class ProcessContext {
public:
    // Returns not_found if the process has exited, or permission_denied if it cannot be inspected.
    [[nodiscard]] static Result<ProcessContext> of(const ProcessId& process);

    // Makes children that the caller forks from now on start in the target's PID namespace.
    [[nodiscard]] Result<void> join_pid_namespace() const;
    // Moves the caller into the target's limits, cgroups, namespaces and directories. The caller
    // keeps its open descriptors and its privileges.
    [[nodiscard]] Result<void> enter() const;
    // Permanently drops to the target's credentials. Call this last, since the other steps need
    // privileges.
    [[nodiscard]] Result<void> adopt_credentials() const;

    // Returns the environment that the target was started with.
    [[nodiscard]] const std::vector<std::string>& environment() const { return environment_; }
    [[nodiscard]] const Credentials& credentials() const { return credentials_; }

private:
    struct Space {
        int kind;
        std::string name;
        UniqueFd file;
    };

    [[nodiscard]] Result<void> find_namespaces(const std::string& proc);
    [[nodiscard]] Result<void> find_control_groups(const std::string& proc);
    void read_limits(pid_t pid);
    [[nodiscard]] Result<void> adopt_limits() const;

    std::vector<Space> namespaces_;  // only the namespaces that differ from the caller's
    UniqueFd root_;                  // invalid if the target has the caller's root
    UniqueFd directory_;
    std::vector<std::pair<std::string, UniqueFd>> control_groups_;  // cgroup.procs files to join
    std::vector<std::pair<int, rlimit>> limits_;
    std::vector<cpu_set_t> cores_;  // the elements form one affinity mask
    std::optional<int> niceness_;
    std::string oom_score_;
    std::vector<std::string> environment_;
    Credentials credentials_;
    int own_filters_ = 0;  // number of seccomp filters on the calling process
};

}  // namespace drover::drivers
