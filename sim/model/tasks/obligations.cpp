#include "sim/model/tasks/obligations.hpp"

#include "sim/model/tasks/changes.hpp"
#include "sim/model/tasks/decisions.hpp"
#include "sim/model/tasks/poststop.hpp"
#include "sim/model/tasks/services.hpp"
#include "sim/model/tasks/stops.hpp"

namespace drover::sim::task_model {

Duty next_duty(const Allocation& allocation, Instant connected_since, const Moment& moment) {
    constexpr Duration batching = std::chrono::seconds{1};
    const auto sent_by = [&](Instant time) {
        return later(std::max(time, connected_since), batching);
    };
    Duty duty;
    for (const Task& task : allocation.tasks) {
        add_stop_duty(allocation, task, moment, duty);
        add_start_duties(allocation, task, moment, duty);
        add_poststop_duty(allocation, task, duty);
    }
    if (allocation.any_task(&Task::has_work) &&
        !allocation.orders.contains(StopOrder::Kind::given_up))
        duty.add(sent_by(allocation.report_due), "the report of a start or a deregistration");
    if (allocation.may_end(moment.now) || !allocation.any_task(&Task::has_work)) return duty;

    for (const Task& task : allocation.tasks) add_change_duties(task, duty);
    for (const Check& check : allocation.checks) {
        if (has_host_address(*check.service))
            duty.add(check.history.probe_due(), "a probe", check.subject);
    }
    const Health& health = allocation.health;
    if (!health.reported && !allocation.row->deployment_status().has_healthy() &&
        !health.may_be_known)
        duty.add(sent_by(std::min(health.next_verdict, health.verdict_due)),
                 "the report of its health");
    return duty;
}

}  // namespace drover::sim::task_model
