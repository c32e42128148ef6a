// Judges an agent's decisions to start, pause or give up the tasks of an allocation.
#pragma once

#include <span>

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// What the agent says about a task after a step.
struct Claim {
    std::uint64_t attempt{};
    bool is_dead{}, has_failed{}, is_paused{}, is_lost{}, is_leaving{};
};

// Returns nullopt if the model cannot read the task's schedule.
[[nodiscard]] std::optional<bool> should_pause(const Task& task, WallTime wall);
// There must be one claim for each task, in the same order.
void judge_claims(Allocation& allocation, std::span<const Claim> claims, StepContext& context);
void add_start_obligations(const Allocation& allocation, const Task& task,
                           const StepContext& context, Obligation& obligation);

}  // namespace drover::sim::task_model
