// How an allocation waits for its volumes, and tells of that. See allocation_runner.hpp.
#include <algorithm>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/task/task_events.hpp"

namespace drover::client {

void AllocationRunner::follow_volumes(const Result<bool>& available, Turn& turn) {
    awaits_volumes_ = !available.value_or(false) && ground_ != Ground::failed && !all_tasks_dead();
    if (available || !awaits_volumes_) return;
    // A task that is still running has its volumes, whatever the plugin says.
    const auto recovers = [](const auto& task) { return task.second.is_recovering(); };
    if (std::ranges::any_of(tasks_, recovers)) return;
    if (ground_ == Ground::building || ground_ == Ground::renewing) return;
    ground_ = Ground::failed;
    awaits_volumes_ = false;
    for (auto& [name, task] : tasks_) task.fail_setup(available.error().message, assignment_, turn);
}

void AllocationRunner::note(const std::string& task, const std::string& type,
                            const std::string& text, Turn& turn) {
    for (auto& [name, one] : tasks_) {
        if ((task.empty() || name == task) && !one.is_dead())
            one.note(events::progress({{}, text, type}), turn);
    }
}

}  // namespace drover::client
