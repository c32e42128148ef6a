// Rechecks a plan against its quota. While the plan was computed, another one may have used the
// room.
#pragma once

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"

namespace drover::control {

// `view` is the state to which the plan would be applied. Also returns true if the plan updates an
// allocation that has ended since, because the use is then not the one that the scheduler saw.
[[nodiscard]] bool exceeds_quota(const state::StateView& view, const schema::Plan& plan);

}  // namespace drover::control
