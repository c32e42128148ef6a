// A surge is a replacement that starts while the old allocation still runs. It has the old one's
// name without holding it, so it counts neither for the group's size nor for its disruption budget.
// A plan ends it with a stop, or with a takeover, after which it is an ordinary replacement.
#pragma once

#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

[[nodiscard]] inline bool is_surge(const AllocationRow& row) {
    return !row.body.surge_for().empty();
}
// It still runs, but its node has given up on its health. It is rescheduled like a failed one.
[[nodiscard]] bool is_unhealthy_surge(const AllocationRow& row);
// Whether the surge is healthy and in service.
[[nodiscard]] bool is_ready_to_take_over(const AllocationRow& surge);
// Whether an old allocation serves, so that keeping it until its replacement is healthy helps.
[[nodiscard]] bool is_worth_keeping(const AllocationRow& row);

// Returns how many surges the allocation's group may have if this allocation gets one. With 0, it
// stops first. `job` must be the current version.
[[nodiscard]] std::int64_t surge_limit(const JobPtr& job, const AllocationRow& row,
                                       Disruption kind);
[[nodiscard]] bool is_on_draining_node(const StateView& view, const AllocationRow& row);
// Whether a drain or a rebalance wants the allocation to leave by a surge.
[[nodiscard]] bool moves_by_surge(const StateView& view, const JobPtr& job,
                                  const AllocationRow& row);

}  // namespace drover::state
