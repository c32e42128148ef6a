#include "sim/model/tasks/obligations.hpp"

#include "sim/model/tasks/changes.hpp"
#include "sim/model/tasks/decisions.hpp"
#include "sim/model/tasks/poststop.hpp"
#include "sim/model/tasks/services.hpp"
#include "sim/model/tasks/stops.hpp"

namespace drover::sim::task_model {

Obligation next_obligation(const Allocation& allocation, Instant connected_since,
                           const StepContext& context) {
    constexpr Duration batching = std::chrono::seconds{1};
    const auto sent_by = [&](Instant time) {
        return later(std::max(time, connected_since), batching);
    };
    Obligation obligation;
    for (const Task& task : allocation.tasks) {
        add_stop_obligation(allocation, task, context, obligation);
        add_start_obligations(allocation, task, context, obligation);
        add_poststop_obligation(allocation, task, obligation);
    }
    if (allocation.any_task(&Task::has_work) &&
        !allocation.orders.contains(StopOrder::Kind::given_up))
        obligation.add(sent_by(allocation.report_due), "the report of a start or a deregistration");
    if (allocation.may_end(context.now) || !allocation.any_task(&Task::has_work)) return obligation;

    for (const Task& task : allocation.tasks) add_change_obligations(task, obligation);
    for (const Check& check : allocation.checks) {
        if (has_host_address(*check.service))
            obligation.add(check.history.probe_due(), "a probe", check.subject);
    }
    const Health& health = allocation.health;
    if (!health.reported && !allocation.row->deployment_status().has_healthy() &&
        !health.may_be_known)
        obligation.add(sent_by(std::min(health.next_verdict, health.verdict_due)),
                       "the report of its health");
    return obligation;
}

}  // namespace drover::sim::task_model
