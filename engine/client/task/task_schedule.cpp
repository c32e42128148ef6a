#include "engine/client/task/task_schedule.hpp"

#include "engine/cron/schedule.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::client {
namespace {

std::optional<WallTime> next_of(const std::string& expression, const std::string& zone,
                                const TimeZones& zones, WallTime now) {
    schema::PeriodicConfig config;
    config.set_enabled(true);
    config.add_specs(expression);
    config.set_time_zone(zone.empty() ? "UTC" : zone);
    const auto schedule = cron::Schedule::of(config, zones);
    return schedule ? schedule->next(now) : std::nullopt;
}

}  // namespace

ScheduleWindow schedule_window(const schema::TaskSchedule& schedule, const TimeZones& zones,
                               WallTime now) {
    const auto& cron = schedule.cron();
    const auto start = next_of(cron.start(), cron.timezone(), zones, now);
    const auto end = next_of(cron.end(), cron.timezone(), zones, now);
    if (!start || !end) return {};
    // If the next end comes before the next start, the window is open now.
    return {*end < *start, std::min(*start, *end)};
}

}  // namespace drover::client
