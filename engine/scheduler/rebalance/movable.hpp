// Which allocations a rebalance may move. The planner asks, and the leader asks again at each move.
#pragma once

#include <string>

#include "engine/schema/rebalance.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// Returns null if the allocation may move.
[[nodiscard]] const char* reason_to_stay(const state::StateView& view,
                                         const state::AllocationRow& row);

[[nodiscard]] schema::Move new_move(const state::AllocationRow& row, const schema::Node& target,
                                    const std::string& gain);

}  // namespace drover::scheduler
