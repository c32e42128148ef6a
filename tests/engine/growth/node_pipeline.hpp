// Does what a node computes for a new allocation: its network, and each task's environment,
// configuration, templates and registrations.
#pragma once

#include "engine/state/view.hpp"

namespace drover::growth {

// Returns the number of tasks.
int start_on_node(const state::StateView& view, const state::AllocationRow& row);

}  // namespace drover::growth
