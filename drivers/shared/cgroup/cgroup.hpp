// The control groups of a task, version 1 (a folder in each hierarchy) or 2 (one folder): what it
// may use, what it uses, and everything that runs in it, whatever session or environment that has.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

// 0 and an empty list mean no limit.
struct GroupLimits {
    std::int64_t cpu_mhz = 0;         // its weight where processors are short
    double processors = 0;            // the most that it gets, even where nobody else wants them
    std::int64_t memory_mib = 0;      // what it is sure of, and the limit where that is lower
    std::int64_t memory_max_mib = 0;  // negative: memory_mib is no limit either
    std::int64_t processes_max = 0;
    std::vector<std::uint32_t> cores;  // that no other task gets
};

struct GroupUse {
    std::uint64_t cpu_nanoseconds = 0;
    std::uint64_t throttled_periods = 0;
    std::uint64_t throttled_nanoseconds = 0;
    std::uint64_t memory = 0;
    std::uint64_t memory_max = 0;
    std::uint64_t cache = 0;
    std::uint64_t swap = 0;
};

class ControlGroup {
public:
    // As stored before.
    explicit ControlGroup(std::vector<std::string> folders) : folders_{std::move(folders)} {}

    [[nodiscard]] const std::vector<std::string>& folders() const { return folders_; }
    [[nodiscard]] Result<void> take(pid_t process) const;
    [[nodiscard]] std::vector<pid_t> processes() const;
    // Processes that were killed because the memory was used up, since it was made.
    [[nodiscard]] std::uint64_t out_of_memory_kills() const;
    [[nodiscard]] GroupUse use() const;
    // Kills all that runs in it, at once, and waits a moment for that.
    void kill() const;
    // Once nothing runs in it. Its cores are free for others then.
    void remove() const;

    // Where it keeps a value; empty where it has none of that name.
    [[nodiscard]] std::string file(const std::string& name) const;

private:
    std::vector<std::string> folders_;
};

// Where this host keeps control groups, and where those of tasks go: in a folder of their own
// beside the unit that holds this process.
class ControlGroups {
public:
    // `files` is the root of the file system, for tests.
    explicit ControlGroups(std::string parent, std::string files = "");

    // Without the rights or the hierarchies nothing can be limited; the error says which.
    [[nodiscard]] Result<void> check() const;
    [[nodiscard]] Result<ControlGroup> make(const std::string& name,
                                            const GroupLimits& limits) const;

private:
    struct Hierarchy {
        std::string controller;
        std::string folder;  // of all tasks
    };
    [[nodiscard]] Result<void> make_parent(const Hierarchy& hierarchy) const;

    std::string root_;
    bool unified_ = false;
    std::vector<Hierarchy> hierarchies_;
};

// The group of its own that a process is in; none where it shares that of this process.
[[nodiscard]] std::optional<ControlGroup> control_group_of(pid_t process);

// The controllers and groups in lines such as "4:memory:/path", in version 2 "0::/path".
[[nodiscard]] std::vector<std::pair<std::string, std::string>> groups_in(const std::string& text);

// "/system.slice/drover.service" -> "": systemd divides its own units, and leaves the rest to us.
[[nodiscard]] std::string above_units(const std::string& group);

}  // namespace drover::drivers
