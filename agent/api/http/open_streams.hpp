// A registry of endless response streams, such as event streams. The agent finishes them at
// shutdown, so that their readers see a complete body.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>

namespace drover::agent {

// Thread-safe. Callbacks run outside the lock.
class OpenStreams {
public:
    using Id = std::uint64_t;

    // If finish_all() has already run, `finish` is called immediately.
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
