// Detects a stored time that a server wrote while its clock was ahead. A delay measured from such a
// time would last until the real time caught up with it.
#pragma once

#include "engine/base/time.hpp"

namespace drover::state {

// `apply` depends on this value from feature level 4 on.
inline constexpr Duration clock_tolerance = std::chrono::minutes{1};

[[nodiscard]] inline bool is_in_future(WallTime stored, WallTime now) {
    return stored > now + clock_tolerance;
}

}  // namespace drover::state
