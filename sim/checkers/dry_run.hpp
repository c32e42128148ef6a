// Asks the scheduler what one more evaluation of a job would do. Nothing is applied.
#pragma once

#include "engine/base/time.hpp"
#include "engine/scheduler/plan.hpp"

namespace drover::sim {

[[nodiscard]] schema::SchedulerOutput dry_run(const state::StateView& view, const schema::Job& job,
                                              WallTime now);

}  // namespace drover::sim
