// Registers endless streams and finishes them at shutdown. See open_streams.hpp.
#include "agent/api/http/open_streams.hpp"

#include <utility>

namespace drover::agent {

OpenStreams::Id OpenStreams::add(std::function<void()> finish) {
    std::unique_lock lock{mutex_};
    const Id id = ++last_id_;
    if (is_closed_) {
        lock.unlock();
        finish();
    } else {
        streams_.emplace(id, std::move(finish));
    }
    return id;
}

void OpenStreams::remove(Id id) {
    const std::lock_guard lock{mutex_};
    streams_.erase(id);
}

void OpenStreams::finish_all() {
    std::unique_lock lock{mutex_};
    is_closed_ = true;
    const auto streams = std::exchange(streams_, {});
    lock.unlock();
    for (const auto& [id, finish] : streams) finish();
}

}  // namespace drover::agent
