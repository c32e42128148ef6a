// Chooses the allocations that stay when a group with a `spread` block is scaled down.
#pragma once

#include <span>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// Moves the group's count of allocations to the front of `rows`, as if they were placed one by one
// by their spread score. Of equally good ones, the earlier row stays.
void put_survivors_first(const state::StateView& view, const GroupShape& shape,
                         std::span<state::AllocationPtr> rows);

}  // namespace drover::scheduler
