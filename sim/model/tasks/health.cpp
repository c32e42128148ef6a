#include "sim/model/tasks/health.hpp"

#include "sim/model/tasks/services.hpp"

namespace drover::sim::task_model {
namespace {

struct Condition {
    Duration min_healthy_time, deadline;
    bool needs_checks{};
};

// A deployment goes by the `update` block. Any other allocation of a service goes by `migrate`.
std::optional<Condition> condition_of(const Allocation& allocation) {
    const auto from = [](const auto& block) {
        return Condition{Duration{block.min_healthy_time()}, Duration{block.healthy_deadline()},
                         block.health_check() != "task_states"};
    };
    const schema::TaskGroup& group = *allocation.group;
    if (allocation.row->deployment_id().empty()) {
        if (allocation.job->type() == "service" && group.has_migrate())
            return from(group.migrate());
    } else if (group.has_update() && group.update().health_check() != "manual") {
        return from(group.update());
    }
    return std::nullopt;
}

bool is_broken(const Task& task) {
    return task.has_failed ||
           (task.has_ended() && (is_main(*task.block) || is_sidecar(*task.block)));
}

bool is_missing(const Task& task) {
    if (task.has_ended()) return is_broken(task);
    return !is_poststop(*task.block) && !task.serves() && !(task.is_paused && !task.has_process());
}

// The check of a finished hook or of a paused task does not count.
bool holds_back(const Check& check) {
    return !check.history.counts_as_healthy() && (check.attempts != 0 || check.subject.empty());
}

bool has_only_host_addresses(const Allocation& allocation) {
    const auto has_those = [](const auto& owner) {
        return std::ranges::all_of(owner.services(), has_host_address);
    };
    return has_those(*allocation.group) &&
           std::ranges::all_of(allocation.group->tasks(), has_those);
}

}  // namespace

void follow_health(Allocation& allocation, const StepContext& context) {
    Health& health = allocation.health;
    const Instant now = context.now;
    if (health.reported || health.verdict_due < now - reaction_time) return;
    const bool has_broken_task = allocation.any_task(is_broken);
    if (has_broken_task) health.may_be_unhealthy = true;
    const auto condition = condition_of(allocation);
    if (!condition || health.watch_begins.earliest == never) return;

    const bool is_steady =
        !allocation.any_task(is_missing) &&
        !(condition->needs_checks && std::ranges::any_of(allocation.checks, holds_back));
    health.steady_since = is_steady ? std::min(health.steady_since, now) : never;
    if (now >= later(health.steady_since, condition->min_healthy_time))
        health.may_be_healthy = true;
    if (now >= later(health.watch_begins.earliest, condition->deadline))
        health.may_be_unhealthy = true;

    health.next_verdict = never;
    if (allocation.may_end(now) || allocation.row->deployment_status().has_healthy()) return;
    const Instant begun = health.watch_begins.latest;
    health.next_verdict = later(begun, condition->deadline);
    if (is_steady && has_only_host_addresses(allocation)) {
        health.next_verdict =
            std::min(health.next_verdict,
                     later(std::max(health.steady_since, begun), condition->min_healthy_time));
    }
    if (now >= health.next_verdict) health.verdict_due = std::min(health.verdict_due, now);
}

void judge_health(Allocation& allocation, const schema::AllocDeploymentStatus& reported,
                  StepContext& context) {
    Health& health = allocation.health;
    if (!reported.has_healthy()) {
        const bool is_due = health.verdict_due < context.now - reaction_time || health.reported;
        return context.require(
            Rule::health, !is_due || !allocation.any_task(&Task::has_work),
            "its report says neither healthy nor unhealthy, although that is due");
    }
    // A node repeats the verdict that the servers have.
    const auto& known = allocation.row->deployment_status();
    if (known.has_healthy() && known.healthy() == reported.healthy()) return;
    if (health.reported == reported.healthy()) return;
    context.require(Rule::health, !health.reported, "its node changes its verdict on its health");
    health.reported = reported.healthy();
    if (reported.healthy()) {
        context.require(
            Rule::health, health.may_be_healthy,
            "it is reported healthy before it has met its health_check for min_healthy_time");
    } else {
        context.require(
            Rule::health, health.may_be_unhealthy,
            "it is reported unhealthy, but no task has failed and it has not missed its "
            "healthy_deadline");
    }
}

}  // namespace drover::sim::task_model
