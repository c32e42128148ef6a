// Helpers with which servers infer why an allocation ended from its node's report.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "engine/schema/allocation.pb.h"

namespace drover::schema {

// The prefix of a quarantined allocation's client description.
inline constexpr std::string_view quarantine_prefix = "Failed: ";
inline constexpr std::string_view crash_quarantine_prefix = "Failed: the agent crashed";

// Whether the agent killed the task before it finished its work. A task that ends with its leader,
// with the main tasks or at max_run_duration has ended as the job intends.
[[nodiscard]] inline bool was_interrupted(const TaskState& task) {
    bool killed = false, started = false;
    for (auto event = task.events().rbegin(); event != task.events().rend(); ++event) {
        const std::string& type = event->type();
        // A start that was under way completes even after the cause of the kill.
        if (started && (type == "Started" || type == "Killed" || type == "Terminated")) return true;
        started = started || type == "Started";
        if (started && !killed) return false;
        if (type == "Leader Task Dead" || type == "Main Tasks Dead" ||
            type == "Max Run Duration Exceeded") {
            return false;
        }
        killed = killed || type == "Killed" || type == "Failed Restoring Task";
    }
    // If the task started but has no "Started" event, older events were dropped and the cause is
    // unknown.
    return killed && (started || task.started_at() == 0);
}

template <class TaskStates>
[[nodiscard]] bool has_interrupted_task(const TaskStates& tasks) {
    return std::ranges::any_of(tasks, was_interrupted);
}

}  // namespace drover::schema
