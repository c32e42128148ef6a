// Creates a task's cgroup, sets its limits, reads its usage and kills its processes. A cgroup has
// one directory per hierarchy in cgroup v1, and a single directory in v2.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

// A value of 0 or an empty list means no limit.
struct CgroupLimits {
    std::int64_t cpu_mhz = 0;         // relative CPU weight under contention
    double processors = 0;            // hard CPU limit in cores, even on an idle host
    std::int64_t memory_mib = 0;      // reserved memory; also the limit if memory_max_mib is lower
    std::int64_t memory_max_mib = 0;  // hard memory limit; negative means unlimited
    std::int64_t processes_max = 0;
    std::vector<std::uint32_t> cores;  // cores reserved exclusively for the task
};

struct CgroupUsage {
    std::uint64_t cpu_nanoseconds = 0;
    std::uint64_t throttled_periods = 0;
    std::uint64_t throttled_nanoseconds = 0;
    std::uint64_t memory = 0;
    std::uint64_t memory_max = 0;
    std::uint64_t cache = 0;
    std::uint64_t swap = 0;
};

class Cgroup {
public:
    // Refers to an existing cgroup by the directories that folders() returned.
    explicit Cgroup(std::vector<std::string> folders) : folders_{std::move(folders)} {}

    [[nodiscard]] const std::vector<std::string>& folders() const { return folders_; }
    [[nodiscard]] Result<void> take(pid_t process) const;
    [[nodiscard]] std::vector<pid_t> processes() const;
    // Returns the number of OOM kills since the cgroup was created.
    [[nodiscard]] std::uint64_t out_of_memory_kills() const;
    [[nodiscard]] CgroupUsage use() const;
    // Kills all processes in the cgroup and waits up to 5 seconds for them to exit.
    void kill() const;
    // Removes the cgroup, which must be empty, and releases its reserved cores.
    void remove() const;

    // Returns the path of a control file, or an empty string if the cgroup has no such file.
    [[nodiscard]] std::string file(const std::string& name) const;

private:
    std::vector<std::string> folders_;
};

// Locates the host's cgroup hierarchies and creates task cgroups in them, under a parent cgroup
// outside the agent's systemd unit.
class CgroupTree {
public:
    // `files` overrides the file system root, for tests.
    explicit CgroupTree(std::string parent, std::string files = "");

    // Returns an error if the hierarchies are missing or the agent may not write to them.
    [[nodiscard]] Result<void> check() const;
    [[nodiscard]] Result<Cgroup> make(const std::string& name, const CgroupLimits& limits) const;

private:
    struct Hierarchy {
        std::string controller;
        std::string folder;  // parent directory of all task cgroups
    };
    [[nodiscard]] Result<void> make_parent(const Hierarchy& hierarchy) const;

    std::string root_;
    bool unified_ = false;
    std::vector<Hierarchy> hierarchies_;
};

// Returns the cgroup of a process, or nullopt if it is the same as the calling process's.
[[nodiscard]] std::optional<Cgroup> cgroup_of(pid_t process);

// Parses /proc/<pid>/cgroup into (controller, path) pairs. Lines look like "4:memory:/path" in
// cgroup v1 and "0::/path" in v2.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> groups_in(const std::string& text);

// Returns the part of a cgroup path above the first systemd unit, for example "" for
// "/system.slice/drover.service". systemd manages the cgroups inside units, so tasks go outside.
[[nodiscard]] std::string above_units(const std::string& group);

}  // namespace drover::drivers
