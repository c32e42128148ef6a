// What a driver orders an executor to run. It travels through a socket, never through a file, so
// that secrets in an environment do not rest on disk.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/isolation/isolation.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

struct TaskOrder {
    std::string alloc_id;
    std::string task;
    std::string task_dir;  // where a relative command is looked for first
    std::string command;
    std::vector<std::string> arguments;    // without the command itself
    std::vector<std::string> environment;  // "NAME=value", complete
    std::string directory;                 // absolute; becomes the working directory
    std::string user;                      // name or number; empty keeps the executor's own
    std::string log_dir;
    LogLimits logs;
    int stop_signal = 0;  // what the executor itself sends when it is told to terminate
    std::string stop_socket;  // where `stop_line` is written instead; empty: nowhere
    std::string stop_line;
    Duration stop_timeout{};  // and how long it then waits before it kills
    std::optional<std::int64_t> oom_score_adjustment;
    std::int64_t open_files = 0;       // the soft limit; 0 keeps the executor's own
    std::vector<std::uint32_t> cores;  // to run on; empty: on all that the executor may use
    // What its control group is held to, where this host lets us make one; 0: no limit.
    std::int64_t cpu_mhz = 0;
    std::int64_t memory_mib = 0;
    std::int64_t memory_max_mib = 0;
    std::int64_t processes_max = 0;
    double processors = 0;           // the most that it gets; 0: all that are free
    std::string control_groups;      // the folder of all tasks' groups; empty: it gets none
    std::vector<std::string> joins;  // folders of groups that somebody else keeps, instead
    std::string network;  // path of the network namespace to run in; empty: the executor's own
    // With it, all paths but those of the directories above are inside of the task's root.
    std::optional<Isolation> isolation;

    [[nodiscard]] std::string encode() const;
    [[nodiscard]] static Result<TaskOrder> parse(std::string_view bytes);
};

// The executor's answer to an order.
struct StartReport {
    std::int64_t pid = 0;
    WallTime started_at{};

    [[nodiscard]] static std::string encode(const Result<StartReport>& outcome);
    [[nodiscard]] static Result<StartReport> parse(std::string_view bytes);
};

}  // namespace drover::drivers
