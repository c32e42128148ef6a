// Tests the model's cron with dates from a calendar, and compares it with the engine's.
#include "sim/model/cron.hpp"

#include <gtest/gtest.h>

#include "engine/base/prng.hpp"
#include "engine/cron/schedule.hpp"

namespace drover::sim::model {
namespace {

using namespace std::chrono_literals;

WallTime midnight_of(std::chrono::year_month_day date) {
    return WallTime{} + Duration{std::chrono::sys_days{date}.time_since_epoch()};
}

TEST(ModelCron, finds_the_dates_of_the_calendar) {
    const WallTime saturday = midnight_of(2026y / 8 / 1);
    const auto next = [&](const char* text) { return Cron{text}.first_after(saturday); };
    EXPECT_EQ(next("30 2 * * mon-fri"), midnight_of(2026y / 8 / 3) + 150min);
    EXPECT_EQ(next("*/20 * * * * * *"), saturday + 20s);
    EXPECT_EQ(next("@monthly"), midnight_of(2026y / 9 / 1));
    EXPECT_EQ(next("0 0 1W * *"), midnight_of(2026y / 8 / 3));
    EXPECT_EQ(next("0 0 * * 5#3"), midnight_of(2026y / 8 / 21));
    EXPECT_EQ(next("0 0 L Feb * 2028"), midnight_of(2028y / 2 / 29));
    EXPECT_EQ(next("0 0 30 2 *"), std::nullopt);
    EXPECT_EQ(Cron{"0 17 * * thu"}.last_until(saturday), midnight_of(2026y / 7 / 30) + 17h);
}

TEST(ModelCron, agrees_with_the_engine) {
    const std::vector<std::vector<std::string>> fields{
        {"0", "*/15", "50-10/7", "5/20"},
        {"*", "0", "7,8,40-45", "59"},
        {"?", "22-2", "*/5", "3"},
        {"*", "?", "1", "31", "L", "LW", "1W", "15w", "31W", "28-3", "*/10", "2,*"},
        {"*", "*", "feb", "NOV-March", "*/4", "12"},
        {"*", "?", "0", "7", "fri-mon", "5-7", "1/2", "6L", "friL", "Wednesday#2", "0#5"},
        {"*", "*", "2030-2040/3"}};
    Prng prng{1};
    for (int round = 0; round < 1000; ++round) {
        std::string text;
        for (const auto& choices : fields) text += choices[prng.below(choices.size())] + " ";
        schema::PeriodicConfig periodic;
        periodic.add_specs(text);
        const WallTime time = midnight_of(2026y / 1 / 1) + prng.between(0s, Duration{24h * 3000});
        ASSERT_EQ(launch_after(periodic, time), cron::Schedule::of(periodic, {}).value().next(time))
            << text << "after " << time.value();
    }
}

}  // namespace
}  // namespace drover::sim::model
