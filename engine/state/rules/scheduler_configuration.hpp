// The scheduler's configuration as it holds: what operators set, or the defaults.
#pragma once

#include <string>

#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/view.hpp"

namespace drover::state {

// By default: bin packing, and only system jobs preempt.
[[nodiscard]] schema::SchedulerConfiguration effective_scheduler_configuration(
    const StateView& view);

// The same for a job of this pool, which decides about the algorithm and about memory above what
// was asked for, where it has something to say of them.
[[nodiscard]] schema::SchedulerConfiguration effective_scheduler_configuration(
    const StateView& view, const std::string& node_pool);

// See SchedulerConfiguration.held.
[[nodiscard]] bool is_held(const StateView& view);
[[nodiscard]] bool allows_overlap_by_default(const StateView& view);

}  // namespace drover::state
