// Sums of instants with durations that users wrote: however long, they end at the end of time.
#pragma once

#include "engine/base/deadline.hpp"
#include "engine/base/time.hpp"

namespace drover::client {

constexpr Instant after(Instant from, Duration by) {
    if (by > Duration{} && from > Instant::max() - by) return Instant::max();
    return from + by;
}

using drover::earlier;

}  // namespace drover::client
