// When a node may, and when it must, report an allocation as healthy or unhealthy.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// Call this after each step, once the tasks and the checks are up to date.
void follow_health(Allocation& allocation, const StepContext& context);
void judge_health(Allocation& allocation, const schema::AllocDeploymentStatus& reported,
                  StepContext& context);

}  // namespace drover::sim::task_model
