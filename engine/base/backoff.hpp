// Exponential backoff. A caller that needs jitter adds it, because only it owns a Prng.
#pragma once

#include <algorithm>
#include <cstdint>

#include "engine/base/saturating.hpp"
#include "engine/base/time.hpp"

namespace drover {

// Returns the delay after `failures` failures in a row. It is `first` up to the first failure, and
// doubles with each further one, but never exceeds `most`.
[[nodiscard]] constexpr Duration backoff_delay(Duration first, Duration most,
                                               std::uint32_t failures) {
    Duration delay = first;
    for (std::uint32_t i = 1; i < failures && delay > Duration{} && delay < most; ++i)
        delay = saturating_mul(delay, 2);
    return std::min(delay, most);
}

}  // namespace drover
