// Explains why a deployment, a drain or a rolling restart waits for a group's disruption budget.
#pragma once

#include <span>

#include "engine/state/view.hpp"
#include "engine/views/causes/cause_set.hpp"

namespace drover::views {

// `rows` are all allocations of the job.
void add_budget_causes(CauseSet& causes, const state::StateView& view, const state::JobPtr& job,
                       std::span<const state::AllocationRow* const> rows);

}  // namespace drover::views
