// Annotations of a plan: what it does to each group, and which allocations it preempts.
#pragma once

#include <map>
#include <string>

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// Lists the allocations that the plan preempts, in their current state. Each carries a stub of its
// job with only the identifying fields, type, version and priority.
void annotate_preemptions(schema::PlanAnnotations& annotations, const schema::Plan& plan,
                          const state::StateView& view);

// From feature level 4 on, an evaluation stores its plan's counts per group. It omits the preempted
// allocations, so its size does not grow with the plan.
void annotate_evaluation(schema::Evaluation& evaluation,
                         const std::map<std::string, schema::DesiredUpdates>& desired,
                         const state::StateView& view);

}  // namespace drover::scheduler
