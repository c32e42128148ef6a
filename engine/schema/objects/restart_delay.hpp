// The minimum delay of a restart policy. Nodes enforce it, and validation warns about lower values.
#pragma once

#include <chrono>

#include "engine/base/time.hpp"

namespace drover::schema {

// Every restart is reported to the servers, so a task that fails at once must not restart in a
// tight loop.
inline constexpr Duration restart_delay_min = std::chrono::seconds{1};

}  // namespace drover::schema
