// Limits a rate. Work is paid for after it is done, so its size need not be known before.
#pragma once

#include <algorithm>
#include <cstdint>

#include "engine/base/time.hpp"

namespace drover::views {

class Throttle {
public:
    // After a pause, the work of `burst` may be done at once.
    explicit Throttle(std::int64_t units_per_second, Duration burst = {})
        : unit_{Duration{std::chrono::seconds{1}} / units_per_second}, burst_{burst} {}

    void spend(Instant now, std::uint64_t units) {
        ready_at_ = std::max(ready_at_, now - burst_) +
                    unit_ * static_cast<std::int64_t>(std::min<std::uint64_t>(units, UINT32_MAX));
    }
    [[nodiscard]] Instant ready_at() const { return ready_at_; }

private:
    Duration unit_, burst_;
    Instant ready_at_{};
};

}  // namespace drover::views
