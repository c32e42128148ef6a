#include "agent/client/task_ends.hpp"

#include <algorithm>

#include "engine/client/client.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {
namespace {

// A task that the engine no longer knows counts as ended.
bool has_ended(const std::vector<client::AllocationSummary>& all, const Uuid& id,
               const std::string& name) {
    const auto allocation = std::ranges::find(all, id, &client::AllocationSummary::id);
    if (allocation == all.end()) return true;
    const auto task = std::ranges::find(allocation->tasks, name, &client::TaskSummary::name);
    return task == allocation->tasks.end() || (task->state && task->state->state() == "dead");
}

}  // namespace

HasEnded TaskEnds::watch(const Uuid& allocation, const std::string& task) {
    const auto one = std::make_shared<Watched>();
    one->allocation = allocation;
    one->task = task;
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
        if (one && !one->has_ended) one->has_ended = has_ended(all, one->allocation, one->task);
    }
}

}  // namespace drover::agent
