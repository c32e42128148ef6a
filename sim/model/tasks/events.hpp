// Records what the servers, the driver, operators and faults do to an allocation.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

// The job must have the allocation's group.
[[nodiscard]] Allocation placed(const schema::Allocation& row,
                                const std::shared_ptr<const schema::Job>& job, Instant now);
// Returns false if the update changes the tasks or services, which the model cannot follow.
[[nodiscard]] bool updated(Allocation& allocation, const schema::Allocation& row,
                           const std::shared_ptr<const schema::Job>& job, Instant now);
void listed(Allocation& allocation, const std::string& client_status, Instant now);
void prepared(Allocation& allocation, Instant now);
void agent_restarted(Allocation& allocation, Instant now);

// The driver has started the task, or has found it again.
void task_runs(Allocation& allocation, Task& task, Instant now);
void task_exited(const Allocation& allocation, Task& task, bool has_succeeded, Instant now);
void start_failed(const Allocation& allocation, Task& task, bool is_recoverable, Instant now);

// The agent has accepted these requests.
void restart_requested(Task& task, Instant now);
void restart_of_all_requested(Allocation& allocation, Instant now);
void set_paused(Task& task, bool is_paused, Instant now);

}  // namespace drover::sim::task_model
