// When and how the process of a task may be stopped, and when it must be.
#pragma once

#include "engine/schema/host_volume.pb.h"
#include "engine/schema/request.pb.h"
#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// These record the reasons to end a whole allocation.
void follow_desired_status(Allocation& allocation, Instant now);
void allow_abrupt_end(Allocation& allocation, StopOrder::Kind kind, Instant now);
void follow_client_status(Allocation& allocation, const std::string& status, Instant now);
void follow_host_volumes(Allocation& allocation, const schema::AllocationList& list, Instant now);
void follow_volume_plugins(Allocation& allocation, const StepContext& context);
void follow_claims(Allocation& allocation, const schema::CsiWork& work, Instant now);
void follow_silence(Allocation& allocation, const StepContext& context);
void follow_ended_tasks(Allocation& allocation, Instant now);
void follow_run_limit(Allocation& allocation);

// The agent has deregistered the task for a rolling restart.
void judge_leaving(const Allocation& allocation, Task& task, StepContext& context);
void judge_stop(const Allocation& allocation, Task& task, const std::string& signal,
                Duration timeout, StepContext& context);
void add_stop_obligation(const Allocation& allocation, const Task& task, const StepContext& context,
                         Obligation& obligation);

}  // namespace drover::sim::task_model
