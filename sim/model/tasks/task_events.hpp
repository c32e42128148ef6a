// Judges the events and the times that `alloc status` shows for a task.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

void judge_task_events(const Task& task, const schema::TaskState& state, StepContext& context);

}  // namespace drover::sim::task_model
