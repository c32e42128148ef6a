#include "sim/model/tasks/poststop.hpp"

namespace drover::sim::task_model {
namespace {

// "Once its allocation has failed or has an order to stop".
bool is_limited_poststop(const Allocation& allocation, const Task& task) {
    const bool has_failed =
        allocation.any_task(&Task::has_failed) && !allocation.any_task(&Task::has_work);
    return is_poststop(*task.block) &&
           (has_failed || allocation.orders.contains(StopOrder::Kind::servers));
}

// A restore may have undone the order, which a restarted agent then no longer knows.
bool is_surely_limited(const Allocation& allocation) {
    return allocation.row->desired_status() != "run" || allocation.any_task(&Task::has_failed);
}

}  // namespace

void follow_poststop_limits(Allocation& allocation, Instant now) {
    for (Task& task : allocation.tasks) {
        if (is_limited_poststop(allocation, task))
            task.limited_since = std::min(task.limited_since, now);
    }
}

void limit_poststop_restart(const Allocation& allocation, Task& task, Instant now) {
    task.awaits_interval = task.budget && task.budget->is_used_up(allocation.restart_policy(task));
    if (!is_limited_poststop(allocation, task) || task.outcome == Outcome::failure) return;
    const schema::RestartPolicy& policy = allocation.restart_policy(task);
    // The ends before the limit count too, if their interval has not passed.
    const bool is_used_up =
        ++task.limited_ends > policy.attempts() && is_surely_limited(allocation);
    task.outcome = is_used_up ? Outcome::failure : Outcome::any;
    task.awaits_interval = false;
    task.start.earliest = std::min(task.start.earliest, later(now, Duration{policy.delay()}));
}

bool may_be_given_up(const Allocation& allocation, const Task& task) {
    return is_limited_poststop(allocation, task) &&
           (task.phase == Phase::starting ||
            (task.phase == Phase::waiting && (task.awaits_interval || !task.budget)));
}

void add_poststop_obligation(const Allocation& allocation, const Task& task,
                             Obligation& obligation) {
    using namespace std::chrono_literals;
    if (task.limited_since == never || !is_surely_limited(allocation)) return;
    if (task.phase == Phase::waiting && task.awaits_interval &&
        task.start.earliest > task.limited_since)
        obligation.add(task.limited_since, "the end after the last attempt", task.name());
    // The setup also needs a moment to end.
    if (task.phase == Phase::starting)
        obligation.add(later(std::max(task.limited_since, task.process.lacks_data_since), 3s + 2s),
                       "the end after the wait for its template", task.name());
}

}  // namespace drover::sim::task_model
