// Answers whether a task of this node is paused, and whether a user or the task's schedule paused
// it. The client engine knows this before the servers do.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::client {
class Client;
}

namespace drover::agent {

// Receives "force_pause", "force_run", "scheduled_pause", or an empty string if the task runs
// normally.
using OnScheduleState = std::function<void(Result<std::string>)>;

class TaskScheduleQueries {
public:
    // `task` may be empty if the allocation has only one task.
    void ask(const Uuid& allocation, const std::string& task, OnScheduleState on_hours);
    // Call this on the engine's thread after each step of the engine.
    void answer(const client::Client& engine);

private:
    struct PendingQuery {
        Uuid allocation;
        std::string task;
        OnScheduleState on_hours;
    };
    std::mutex mutex_;
    std::vector<PendingQuery> pending_;
};

}  // namespace drover::agent
