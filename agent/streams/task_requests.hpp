// What people want of tasks that run: that they begin anew, get a signal or pause; and to know what
// they use, and that the files of those go that have ended.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "agent/streams/exec_stream.hpp"
#include "agent/streams/file_stream.hpp"

namespace drover::agent {

struct TaskWish {
    enum class Kind : std::uint8_t {
        restart,
        signal,
        change_hours,
        tell_hours,
        measure_node,
        measure_allocation,
        collect_node,
        collect_allocation,
        tell_identity,  // of the node
        renew_identity,
        tell_checks,
        abandon_cluster  // only of the agent's own node
    };

    // Of change_hours: whatever its schedule says, or as that says.
    enum class Hours : std::uint8_t { pause, run, scheduled };

    Uuid allocation;
    Kind kind{};
    std::string task{};  // empty: all that run
    bool all_tasks{};    // of a restart: also those that have ended
    std::string signal{};
    Hours hours{};
    std::string token{};  // of the caller
};

// A backend that reaches the tasks of the cluster.
class TaskKeeper {
public:
    TaskKeeper() = default;
    TaskKeeper(const TaskKeeper&) = delete;
    TaskKeeper& operator=(const TaskKeeper&) = delete;
    virtual ~TaskKeeper() = default;

    // Here, or on `node`, which holds the allocation. The receiver gets the end, and before it only
    // what was measured, as JSON.
    virtual std::unique_ptr<Reading> fulfil(const Uuid& node, TaskWish wish,
                                            FileReceiver receiver) = 0;
    virtual std::unique_ptr<RunningCommand> run(const Uuid& node, CommandWish wish,
                                                CommandReceiver receiver) = 0;
};

}  // namespace drover::agent
