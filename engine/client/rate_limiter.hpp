// Rate-limits messages about allocations. The first few are sent almost at once. Under sustained
// load each message is delayed, so that it batches more allocations.
#pragma once

#include <algorithm>

#include "engine/client/instants.hpp"

namespace drover::client {

class RateLimiter {
public:
    explicit RateLimiter(Instant now) : free_at_{now} {}

    // The earliest time at which the next message may be sent.
    [[nodiscard]] Instant free_at() const { return free_at_; }
    // Records that a message about `count` allocations is sent at `when`. `most` is the pause
    // between messages under sustained load.
    void leaves(Instant when, std::size_t count, Duration most) {
        const Duration cost = most / 4;
        const auto counted = static_cast<Duration::rep>(std::min(count, counted_max));
        owed_ = std::max(owed_ - (when - last_), Duration{}) + counted * cost;
        last_ = when;
        const bool is_sustained = owed_ > at_once * cost;
        free_at_ = after(when, is_sustained ? most : most / 10);
    }

private:
    static constexpr Duration::rep at_once = 40;  // burst size, in allocations
    static constexpr std::size_t counted_max = 80;

    Instant free_at_;
    Instant last_{free_at_};
    Duration owed_{};
};

}  // namespace drover::client
