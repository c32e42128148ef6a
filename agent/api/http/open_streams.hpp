// The streams that have no end of their own. An agent that stops finishes them, so that their
// readers see a complete body.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>

namespace drover::agent {

// Any thread may use it. No callback runs under its lock.
class OpenStreams {
public:
    using Id = std::uint64_t;

    // After finish_all(), `finish` is called at once.
    [[nodiscard]] Id add(std::function<void()> finish);
    void remove(Id id);
    void finish_all();

private:
    std::mutex mutex_;  // guards what follows
    std::map<Id, std::function<void()>> streams_;
    Id last_id_ = 0;
    bool is_closed_ = false;
};

}  // namespace drover::agent
