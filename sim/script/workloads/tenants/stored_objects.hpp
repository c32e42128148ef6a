// Shows a server's state to the model, as plain messages.
#pragma once

#include "engine/state/view.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim {

// The table "settings" holds the scheduler configuration, and "scaling_policies" those of all jobs.
[[nodiscard]] model::access::Store stored_objects(const state::StateView& view);

}  // namespace drover::sim
