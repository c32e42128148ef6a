// What a node tells the servers about an allocation must be what has happened.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

void judge_report(Allocation& allocation, const schema::Allocation& report, StepContext& context);

}  // namespace drover::sim::task_model
