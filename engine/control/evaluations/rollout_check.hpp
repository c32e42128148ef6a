// Rechecks the rollout steps of a plan. While the plan was computed, a drain or a restart may have
// used the disruption budget, an instance may have failed, or the deployment may have been halted
// or promoted.
#pragma once

#include <cstdint>

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"

namespace drover::control {

// `view` is the state to which the plan would be applied, and `planned_at` is the index of the
// state that the scheduler saw. Returns true if the evaluation must be planned again.
[[nodiscard]] bool is_rollout_overtaken(const state::StateView& view, const schema::Plan& plan,
                                        std::uint64_t planned_at);

}  // namespace drover::control
