// How servers read the cause of an allocation's end from what its node has reported.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "engine/schema/allocation.pb.h"

namespace drover::schema {

// The client description of an allocation in quarantine begins with this.
inline constexpr std::string_view quarantine_prefix = "Failed: ";

// Whether the agent ended the task before its work was done. A task that ends with its leader, with
// the main tasks or at max_run_duration has ended as its job intends.
[[nodiscard]] inline bool was_interrupted(const TaskState& task) {
    bool killed = false;
    for (auto event = task.events().rbegin(); event != task.events().rend(); ++event) {
        const std::string& type = event->type();
        if (type == "Started") return killed;
        if (type == "Leader Task Dead" || type == "Main Tasks Dead" ||
            type == "Max Run Duration Exceeded") {
            return false;
        }
        killed = killed || type == "Killed" || type == "Failed Restoring Task";
    }
    // A task that has started no longer has all the events since, and the cause may be among them.
    return killed && task.started_at() == 0;
}

template <class TaskStates>
[[nodiscard]] bool has_interrupted_task(const TaskStates& tasks) {
    return std::ranges::any_of(tasks, was_interrupted);
}

}  // namespace drover::schema
