// One machine's monotonic clock and wall clock, as functions of the simulator's true time. A clock
// without faults shows the true time.
#pragma once

#include <cstdint>

#include "engine/base/time.hpp"

namespace drover::sim {

constexpr WallTime first_wall_time{1'767'225'600'000'000'000};  // 2026-01-01T00:00:00Z

class MachineClock {
public:
    // The true time must not decrease from one change of the clock to any later call.
    [[nodiscard]] Instant monotonic(Instant truth) const {
        return is_exact_ ? truth : awake(truth) + drift(truth);
    }
    [[nodiscard]] WallTime wall(Instant truth) const {
        return first_wall_time +
               (truth.time_since_epoch() + (is_exact_ ? Duration{} : error(truth)));
    }
    // Returns the true time at which a timer for this monotonic deadline fires.
    [[nodiscard]] Instant fires_at(Instant deadline, Instant truth) const;
    // The clock has shown the true time during the whole run.
    [[nodiscard]] bool is_exact() const { return is_exact_; }
    // The sum of all backward steps of the wall clock.
    [[nodiscard]] Duration stepped_back() const { return stepped_back_; }

    // Steps the wall clock. The monotonic clock is not affected.
    void jump(Duration by);
    // Changes the speed of both clocks.
    void add_drift(Instant truth, std::int64_t ppm);
    // The monotonic clock stands still until then, as on Linux. The wall clock goes on.
    void suspend(Instant truth, Instant until);
    void wake(Instant truth);
    // Sets the wall clock right, and ends the drift.
    void synchronize(Instant truth);

private:
    [[nodiscard]] Instant awake(Instant truth) const;
    [[nodiscard]] Duration drift(Instant truth) const;
    [[nodiscard]] Duration error(Instant truth) const { return offset_ + drift(truth); }
    [[nodiscard]] std::int64_t bounded_ppm() const;

    bool is_exact_{true};
    Duration offset_{}, stepped_back_{};
    Duration slept_{};  // once the current suspension has ended
    Instant sleeps_until_{};
    std::int64_t ppm_{};
    Instant drifts_since_{};  // a result of awake()
    Duration earlier_drift_{};
};

}  // namespace drover::sim
