// Tests task schedules, and pausing a task.
#include <gtest/gtest.h>

#include "engine/client/task/task_schedule.hpp"
#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

using Wish = HoursAsked::Wish;
using hours = std::chrono::hours;

void ask(ScriptedHost& host, Wish wish) {
    host.happened.emplace_back(HoursAsked{AskId{5}, id_of(1), "web", wish});
    host.advance(seconds{2});
    EXPECT_FALSE(host.last<Answer>().refusal.has_value());
}

TEST(Hours, APausedTaskStopsAndStartsAgainOnlyWhenItIsAsked) {
    ScriptedHost host;
    host.place_and_run(1, {});
    ask(host, Wish::pause);
    EXPECT_FALSE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").paused(), "force_pause");
    host.advance(minutes{30});
    EXPECT_FALSE(host.runs(1, "web"));
    ask(host, Wish::follow_schedule);
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").restarts(), 0U) << "a pause is no failure";
}

TEST(Hours, ARestartedAgentKeepsATaskPaused) {
    ScriptedHost host;
    host.place_and_run(1, {});
    ask(host, Wish::pause);
    host.restart_agent();
    host.advance(minutes{5});
    EXPECT_FALSE(host.runs(1, "web"));
    ask(host, Wish::run);
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST(Hours, AScheduleStartsAndStopsItsTask) {
    JobSpec spec;
    spec.tasks[0].hours = {"0 8 * * *", "0 18 * * *"};
    ScriptedHost host;
    // The test starts at an arbitrary time of day, so it counts the running hours over two full
    // days.
    host.place_and_run(1, spec);
    int running = 0;
    for (int hour = 0; hour < 48; ++hour) {
        host.advance(hours{1});
        running += host.runs(1, "web") ? 1 : 0;
    }
    EXPECT_GE(running, 19);
    EXPECT_LE(running, 21);
    EXPECT_EQ(host.task_state(1, "web").restarts(), 0U);
}

TEST(Hours, AnEndOfMinuteAndHourClosesEachStart) {
    const auto is_open_on = [](int day_from_thursday, int hour, const char* start,
                               const char* end) {
        schema::TaskSchedule schedule;
        schedule.mutable_cron()->set_start(start);
        schedule.mutable_cron()->set_end(end);
        const WallTime now = WallTime{0} + hours{24 * (700 + day_from_thursday) + hour};
        return schedule_window(schedule, {}, now).open;
    };
    constexpr const char *weekdays = "0 30 9 * * MON-FRI *", *nights = "0 0 22 * * FRI *";
    EXPECT_FALSE(is_open_on(1, 9, weekdays, "0 16"));
    EXPECT_TRUE(is_open_on(1, 10, weekdays, "0 16"));
    EXPECT_FALSE(is_open_on(1, 16, weekdays, "0 16"));
    EXPECT_FALSE(is_open_on(2, 10, weekdays, "0 16"));
    EXPECT_TRUE(is_open_on(2, 3, nights, "0 6"));
    EXPECT_FALSE(is_open_on(3, 3, nights, "0 6"));
}

// A schedule change is applied in place, without replacing the task.
TEST(Hours, ATaskFollowsAScheduleThatItsJobGetsOrLosesLater) {
    JobSpec closed;
    closed.tasks[0].hours = {"0 8 * * *", "0 8 * * *"};  // an empty window
    ScriptedHost host;
    host.place_and_run(1, {});
    host.place_and_run(1, closed);
    host.advance(minutes{2});
    EXPECT_FALSE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").paused(), "scheduled_pause");
    host.place_and_run(1, {});
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").paused(), "");
}

TEST(Hours, ForceRunOverridesTheSchedule) {
    JobSpec spec;
    spec.tasks[0].hours = {"0 8 * * *", "0 8 * * *"};  // an empty window
    ScriptedHost host;
    host.place_and_run(1, spec);
    ask(host, Wish::run);
    host.advance(hours{30});
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").paused(), "force_run");
}

}  // namespace
}  // namespace drover::client
