// Annotations of a plan: what it does to each group, and which allocations it preempts.
#pragma once

#include <map>
#include <string>

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

// The allocations that the plan preempts as they stand, each with the job it belongs to: no more of
// that job than names it and tells of what kind, version and priority it is.
void annotate_preemptions(schema::PlanAnnotations& annotations, const schema::Plan& plan,
                          const state::StateView& view);

// From feature level 4 on an evaluation keeps the counts of its plan, by group. It does not list
// the preempted allocations, so its size does not grow with the plan.
void annotate_evaluation(schema::Evaluation& evaluation,
                         const std::map<std::string, schema::DesiredUpdates>& desired,
                         const state::StateView& view);

}  // namespace drover::scheduler
