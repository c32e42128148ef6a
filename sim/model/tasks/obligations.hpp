// What an agent owes an allocation next.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// The agent has been free to send a report since `connected_since`, which may be `never`.
[[nodiscard]] Duty next_duty(const Allocation& allocation, Instant connected_since,
                             const Moment& moment);

}  // namespace drover::sim::task_model
