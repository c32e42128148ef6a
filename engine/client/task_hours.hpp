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
constexpr const char* paused_by_somebody = "force_pause";
constexpr const char* let_run_by_somebody = "force_run";
constexpr const char* outside = "scheduled_pause";
constexpr const char* inside = "";
}  // namespace hours

[[nodiscard]] inline bool keeps_from_running(const std::string& told) {
    return told == hours::paused_by_somebody || told == hours::outside;
}

struct Hours {
    bool open = true;
    std::optional<WallTime> until;  // time of the next transition; nullopt means never
};
// If the schedule is invalid or its time zone is unknown on this host, the task may always run.
[[nodiscard]] Hours hours_of(const schema::TaskSchedule& schedule, const TimeZones& zones,
                             WallTime now);

}  // namespace drover::client
