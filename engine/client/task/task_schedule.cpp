#include "engine/client/task/task_schedule.hpp"

#include "engine/cron/schedule.hpp"
#include "engine/cron/time_of_day.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::client {
namespace {

Result<cron::Schedule> times_of(const std::string& expression, const std::string& zone,
                                const TimeZones& zones) {
    schema::PeriodicConfig config;
    config.set_enabled(true);
    config.add_specs(expression);
    config.set_time_zone(zone);
    return cron::Schedule::of(config, zones);
}

// Each start lasts until the first end after it. An end on a day without a start means nothing.
ScheduleWindow daily_window(const cron::Schedule& starts, const cron::Schedule& ends,
                            WallTime now) {
    constexpr Duration longest_window = std::chrono::hours{49};  // a clock change may skip an end
    for (auto start = starts.next(now + -longest_window); start;) {
        if (*start > now) return {false, start};
        const auto end = ends.next(*start);
        if (!end || *end > now) return {true, end};
        start = starts.next(*end + Duration{-1});
    }
    return {false, std::nullopt};
}

}  // namespace

ScheduleWindow schedule_window(const schema::TaskSchedule& schedule, const TimeZones& zones,
                               WallTime now) {
    const auto& times = schedule.cron();
    const bool is_daily = cron::is_time_of_day(times.end());
    // Such a schedule was written for Nomad, whose default is the node's zone.
    const bool is_local = is_daily && times.timezone().empty() && zones.contains("Local");
    const std::string zone = is_local ? "Local" : times.timezone();
    const auto starts = times_of(times.start(), zone, zones);
    const auto ends = times_of(cron::end_expression(times.end()), zone, zones);
    if (!starts || !ends) return {};
    if (is_daily) return daily_window(*starts, *ends, now);
    const auto start = starts->next(now), end = ends->next(now);
    if (!start || !end) return {};
    // If the next end comes before the next start, the window is open now.
    return {*end < *start, std::min(*start, *end)};
}

}  // namespace drover::client
