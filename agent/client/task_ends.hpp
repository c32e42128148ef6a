// Tracks whether tasks of this node have ended and will not restart. A stream that follows a task's
// log closes at that point.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "agent/streams/file_stream.hpp"
#include "engine/base/uuid.hpp"

namespace drover::client {
class Client;
}

namespace drover::agent {

class TaskEnds {
public:
    // The returned function yields true once look() has seen the task's end. The task is watched
    // for as long as a copy of the function exists. look() calls `on_end`, which must not block.
    [[nodiscard]] HasEnded watch(const Uuid& allocation, const std::string& task,
                                 std::function<void()> on_end);
    // Call this on the engine's thread after each step of the engine.
    void look(const client::Client& engine);

private:
    struct Watched {
        Uuid allocation;
        std::string task;
        std::function<void()> on_end;
        std::atomic<bool> has_ended = false;
    };
    std::mutex mutex_;
    std::vector<std::weak_ptr<Watched>> watched_;
};

}  // namespace drover::agent
