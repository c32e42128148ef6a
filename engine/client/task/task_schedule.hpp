// Decides whether a task may run now according to its `schedule` block. An operator can override
// the schedule by pausing the task or forcing it to run.
#pragma once

#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/base/time_zone.hpp"

namespace drover::schema {
class TaskSchedule;
}

namespace drover::client {

// The pause states reported in a task's state. An empty string means that the task runs normally.
namespace hours {
constexpr const char* force_pause = "force_pause";
constexpr const char* force_run = "force_run";
constexpr const char* outside = "scheduled_pause";
constexpr const char* inside = "";
}  // namespace hours

[[nodiscard]] inline bool keeps_from_running(const std::string& pause_state) {
    return pause_state == hours::force_pause || pause_state == hours::outside;
}

struct ScheduleWindow {
    bool open = true;
    std::optional<WallTime> until;  // time of the next transition; nullopt means never
};
// If the schedule is invalid or its time zone is unknown on this host, the task may always run.
[[nodiscard]] ScheduleWindow schedule_window(const schema::TaskSchedule& schedule,
                                             const TimeZones& zones, WallTime now);

}  // namespace drover::client
