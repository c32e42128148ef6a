#include "agent/client/task_ends.hpp"

#include <utility>

#include "engine/client/task_end.hpp"

namespace drover::agent {

HasEnded TaskEnds::watch(const Uuid& allocation, const std::string& task,
                         std::function<void()> on_end) {
    const auto one = std::make_shared<Watched>();
    one->allocation = allocation;
    one->task = task;
    one->on_end = std::move(on_end);
    const std::lock_guard lock{mutex_};
    watched_.push_back(one);
    return [one] { return one->has_ended.load(); };
}

void TaskEnds::look(const client::Client& engine) {
    const std::lock_guard lock{mutex_};
    std::erase_if(watched_, [](const auto& one) { return one.expired(); });
    if (watched_.empty()) return;
    const auto all = engine.allocations();
    for (const auto& weak : watched_) {
        const auto one = weak.lock();
        if (!one || one->has_ended) continue;
        one->has_ended = client::has_task_ended(all, one->allocation, one->task);
        if (one->has_ended && one->on_end) one->on_end();
    }
}

}  // namespace drover::agent
