// Answers whether a task of this node is paused, and whether a user or the task's schedule has
// paused it. The engine of the node agent knows it earlier than the servers do.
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

// "force_pause", "force_run", "scheduled_pause", or nothing: it runs as usual.
using OnHours = std::function<void(Result<std::string>)>;

class TaskHours {
public:
    // `task` may be empty where the allocation has only one.
    void ask(const Uuid& allocation, const std::string& task, OnHours on_hours);
    // After each step of the engine, on its thread.
    void answer(const client::Client& engine);

private:
    struct Question {
        Uuid allocation;
        std::string task;
        OnHours on_hours;
    };
    std::mutex mutex_;
    std::vector<Question> questions_;
};

}  // namespace drover::agent
