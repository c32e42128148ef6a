// Whether tasks of this node have ended for good: whoever follows their output waits for no more.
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
    // True from the next look on that finds it so; looked for as long as somebody holds the answer.
    [[nodiscard]] HasEnded watch(const Uuid& allocation, const std::string& task);
    // After each step of the engine, on its thread.
    void look(const client::Client& engine);

private:
    struct Watched {
        Uuid allocation;
        std::string task;
        std::atomic<bool> has_ended = false;
    };
    std::mutex mutex_;
    std::vector<std::weak_ptr<Watched>> watched_;
};

}  // namespace drover::agent
