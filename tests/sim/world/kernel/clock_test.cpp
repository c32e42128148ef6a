// Tests a machine's clocks under jumps, drift and suspension.
#include <gtest/gtest.h>

#include "engine/base/prng.hpp"
#include "sim/world/kernel/clock.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

TEST(MachineClock, AJumpMovesOnlyTheWallClock) {
    MachineClock clock;
    clock.jump(-24h);
    EXPECT_EQ(clock.monotonic(Instant{5s}), Instant{5s});
    EXPECT_EQ(clock.wall(Instant{5s}) - first_wall_time, 5s - 24h);
}

TEST(MachineClock, ASuspensionStopsOnlyTheMonotonicClock) {
    MachineClock clock;
    clock.suspend(Instant{5s}, Instant{65s});
    EXPECT_EQ(clock.monotonic(Instant{70s}), Instant{10s});
    EXPECT_EQ(clock.wall(Instant{70s}) - first_wall_time, 70s);
}

TEST(MachineClock, NoFaultMovesTheMonotonicClockOrFiresATimerEarly) {
    Prng prng{1};
    MachineClock clock;
    Instant now;
    for (int i = 0; i < 2000; ++i) {
        now += prng.between(0s, 10s);
        const Instant before = clock.monotonic(now);
        if (prng.chance(1, 3))
            clock.add_drift(now, static_cast<std::int64_t>(prng.below(200'001)) - 100'000);
        if (prng.chance(1, 5)) clock.suspend(now, now + prng.between(0s, 20s));
        if (prng.chance(1, 9)) clock.synchronize(now);
        ASSERT_EQ(clock.monotonic(now), before);
        const Instant deadline = before + prng.between(1ms, 60s);
        const Duration late = clock.monotonic(clock.fires_at(deadline, now)) - deadline;
        ASSERT_TRUE(late >= 0s && late < 1us) << late.count();
    }
}

}  // namespace

}  // namespace drover::sim
