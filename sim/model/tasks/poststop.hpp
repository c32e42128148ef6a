// When a node gives up a poststop task, so that its allocation can end.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// Call this after the inputs of each step.
void follow_poststop_limits(Allocation& allocation, Instant now);
// Replaces the outcome that the restart block gives to an end of the task, where it is limited.
void limit_poststop_restart(const Allocation& allocation, Task& task, Instant now);
[[nodiscard]] bool may_be_given_up(const Allocation& allocation, const Task& task);
void add_poststop_obligation(const Allocation& allocation, const Task& task,
                             Obligation& obligation);

}  // namespace drover::sim::task_model
