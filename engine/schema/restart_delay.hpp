// The floor of a restart policy's delay. Nodes apply it, and validation warns about it.
#pragma once

#include <chrono>

#include "engine/base/time.hpp"

namespace drover::schema {

// Every restart is a report to the servers, so a task that fails at once must not loop freely.
inline constexpr Duration restart_delay_min = std::chrono::seconds{1};

}  // namespace drover::schema
