// Finds the plans that refer to an object which was collected, purged or preempted while they were
// computed. `apply` would revive such an allocation, and drop a placement without its version.
#pragma once

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"

namespace drover::control {

// Returns null if neither the job's history nor an allocation still holds the planned version.
[[nodiscard]] state::JobPtr planned_version(const state::StateView& view,
                                            const schema::Allocation& planned);

[[nodiscard]] bool refers_to_removed(const state::StateView& view, const schema::Plan& plan);

}  // namespace drover::control
