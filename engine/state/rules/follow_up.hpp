// The delayed evaluation with which a scheduler comes back to an allocation: after a reschedule
// delay, a disconnect, or the time that a lost node gets to stop it (holding.hpp). The scheduler
// waits for it, and the views explain that wait, so both find it here.
#pragma once

#include "engine/schema/objects/statuses.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

// Returns null if the allocation has no follow-up, or if that is no longer pending.
[[nodiscard]] inline EvaluationPtr pending_follow_up(const StateView& view,
                                                     const AllocationRow& row) {
    EvaluationPtr found = view.evaluation(to_uuid(row.body.followup_eval_id()));
    if (!found || status_of(*found) != schema::EvaluationStatus::pending) return nullptr;
    return found;
}

}  // namespace drover::state
