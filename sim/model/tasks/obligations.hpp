// What an agent owes an allocation next.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// The agent has been free to send a report since `connected_since`, which may be `never`.
[[nodiscard]] Obligation next_obligation(const Allocation& allocation, Instant connected_since,
                                         const StepContext& context);

}  // namespace drover::sim::task_model
