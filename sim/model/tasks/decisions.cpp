#include "sim/model/tasks/decisions.hpp"

#include "sim/model/tasks/events.hpp"
#include "sim/model/tasks/poststop.hpp"
#include "sim/model/tasks/stops.hpp"

namespace drover::sim::task_model {
namespace {

using namespace std::chrono_literals;

void judge_pause(Task& task, const Claim& claim, StepContext& context) {
    if (task.has_ended()) return;
    // Nobody can resume a task of an allocation that is ending.
    if (is_poststop(*task.block) && !claim.is_paused) task.pause = Pause::by_schedule;
    const bool is_right =
        claim.is_paused == should_pause(task, context.wall).value_or(claim.is_paused);
    if (claim.is_paused != task.is_paused && !claim.is_dead) {
        context.require(Rule::stop_cause, is_right, "task ", task.name(),
                        " is paused or resumed against its schedule or the operator's request");
    }
    task.off_schedule_since = is_right ? never : std::min(task.off_schedule_since, context.now);
    set_paused(task, claim.is_paused, context.now);
}

void record_end(Task& task, const Claim& claim, Instant now) {
    task.phase = Phase::ended;
    task.process = {};
    task.attempt = claim.attempt;
    task.has_failed = claim.has_failed;
    task.ended_at = now;
    task.is_leaving = false;
}

void judge_own_end(const Allocation& allocation, Task& task, const Claim& claim,
                   StepContext& context) {
    if (task.has_ended() || task.has_process()) return;
    const Outcome outcome = std::exchange(task.outcome, Outcome::restart);
    if (outcome == Outcome::success || outcome == Outcome::failure) {
        context.require(Rule::restart, claim.is_dead, "task ", task.name(),
                        outcome == Outcome::success
                            ? " is restarted although it has finished"
                            : " is restarted although its attempts are used up");
    }
    if (outcome == Outcome::failure && !allocation.may_end(context.now))
        task.expect_event("Not Restarting");
    if (outcome == Outcome::any && !claim.is_dead) ++task.restarts;
    const bool may_fail = outcome == Outcome::failure ||
                          (outcome != Outcome::success &&
                           (context.agent.is_disk_failing || allocation.has_dynamic_volumes()));
    const bool is_right = claim.has_failed ? may_fail : outcome == Outcome::success;
    if (claim.is_dead && (is_right || outcome == Outcome::any))
        record_end(task, claim, context.now);
}

bool may_be_dropped(const Allocation& allocation, const Task& task, Instant now) {
    return is_poststop(*task.block) ? allocation.any_order(now, &StopOrder::ends_poststop)
                                    : allocation.may_end(now);
}

void judge_ordered_end(const Allocation& allocation, Task& task, const Claim& claim,
                       StepContext& context) {
    if (claim.is_dead == task.has_ended()) return;
    const Instant now = context.now;
    context.require(Rule::restart, claim.is_dead, "task ", task.name(), " returns after its end");
    context.require(Rule::restart, !task.has_process(), "task ", task.name(),
                    " counts as dead while its process runs");
    const bool is_dropped = may_be_dropped(allocation, task, now) &&
                            (!claim.has_failed || allocation.any_order(now, &StopOrder::may_fail));
    context.require(Rule::restart,
                    is_dropped || (claim.has_failed && may_be_given_up(allocation, task)), "task ",
                    task.name(), claim.has_failed ? " counts as failed" : " counts as complete",
                    ", which neither its exits nor its restart block explain");
    if (!task.has_run && !claim.has_failed) task.expect_event("Killed");
    record_end(task, claim, now);
}

bool holds_up(Stage stage, const Task& task) {
    if (stage == Stage::resetting) return task.has_process() || task.phase == Phase::starting;
    const bool runs = task.phase == Phase::running;
    if (stage == Stage::main) return is_main(*task.block) && !runs && !task.has_ended();
    if (!is_prestart(*task.block)) return false;
    return is_sidecar(*task.block) ? !runs : !task.has_ended() || task.has_failed;
}

void advance_stage(Allocation& allocation) {
    Stage& stage = allocation.stage;
    while (stage != Stage::poststart &&
           !allocation.any_task([&](const Task& task) { return holds_up(stage, task); }))
        stage = static_cast<Stage>(static_cast<int>(stage) + 1);
}

bool is_in_turn(const Allocation& allocation, const Task& task) {
    if (is_poststop(*task.block)) return !allocation.any_task(&Task::has_work);
    if (is_prestart(*task.block)) return allocation.stage >= Stage::prestart;
    return allocation.stage >= (is_main(*task.block) ? Stage::main : Stage::poststart);
}

// "An allocation fails after 10 minutes of waiting for plugins alone." That also ends a start which
// an earlier agent process has begun.
void follow_mount_timeout(Allocation& allocation, const Task& task, const StepContext& context) {
    if (allocation.has_dynamic_volumes() && task.phase == Phase::starting &&
        !task.process.is_launched && task.process.predates_agent &&
        context.now - context.agent.started_at >= 10min)
        allow_abrupt_end(allocation, StopOrder::Kind::setup_failed, context.now);
}

void judge_start(Allocation& allocation, Task& task, StepContext& context) {
    const Instant now = context.now;
    const auto require = [&](Rule rule, bool holds, const char* otherwise) {
        context.require(rule, holds, "task ", task.name(), " starts ", otherwise);
    };
    require(Rule::restart, task.phase == Phase::waiting, "again without a cause");
    require(Rule::restart, now >= task.start.earliest, "before the delay of its restart block");
    require(Rule::start, is_in_turn(allocation, task), "out of its lifecycle order");
    require(Rule::start, !task.is_paused, "while it is paused");
    require(Rule::start, is_poststop(*task.block) || !allocation.must_end(now),
            "although its allocation is ending");
    require(Rule::start, now >= allocation.doubted_until || allocation.may_end(now),
            "before the restarted agent has asked a server");
    context.count(Rule::due);
    task.phase = Phase::starting;
    if (allocation.prepared_at == never) prepared(allocation, now);
}

// A template may list the group's own services, so the tasks wait for their registration.
Duration registration_wait(const Allocation& allocation) {
    const auto has_templates = [](const Task& task) { return !task.block->templates().empty(); };
    return !allocation.group->services().empty() && allocation.any_task(has_templates) ? 5s : 0s;
}

}  // namespace

std::optional<bool> should_pause(const Task& task, WallTime wall) {
    if (task.pause == Pause::by_schedule) return is_outside_schedule(*task.block, wall);
    return task.pause == Pause::paused;
}

void judge_claims(Allocation& allocation, std::span<const Claim> claims, StepContext& context) {
    const Instant now = context.now;
    const auto for_each_task = [&](const auto& visit) {
        for (std::size_t i = 0; i < claims.size(); ++i) visit(allocation.tasks[i], claims[i]);
    };
    for_each_task([&](Task& task, const Claim& claim) {
        if (task.phase == Phase::lost && !claim.is_lost) {
            context.require(
                Rule::restart, allocation.is_confirmed || allocation.may_end(now) || claim.is_dead,
                "the lost task ", task.name(), " restarts before a server has confirmed it");
            task_exited(allocation, task, false, now);
        }
        if (task.phase == Phase::running)
            allocation.doubted_until = std::min(allocation.doubted_until, now);
        follow_mount_timeout(allocation, task, context);
        judge_own_end(allocation, task, claim, context);
        judge_pause(task, claim, context);
    });
    follow_run_limit(allocation);
    follow_ended_tasks(allocation, now);
    for_each_task([&](Task& task, const Claim& claim) {
        judge_ordered_end(allocation, task, claim, context);
    });
    follow_ended_tasks(allocation, now);
    follow_poststop_limits(allocation, now);
    advance_stage(allocation);
    for_each_task([&](Task& task, const Claim& claim) {
        if (std::exchange(task.attempt, claim.attempt) != claim.attempt) {
            task.process.is_adopted = false;  // Nomad has not started this process
            judge_start(allocation, task, context);
        }
        if (claim.is_leaving && task.serves()) judge_leaving(allocation, task, context);
        if (task.is_paused && task.phase != Phase::running) task.is_leaving = false;
        const bool is_startable =
            task.phase == Phase::waiting && !task.is_paused && is_in_turn(allocation, task);
        task.startable_since = is_startable ? std::min(task.startable_since, now) : never;
    });
}

void add_start_obligations(const Allocation& allocation, const Task& task,
                           const StepContext& context, Obligation& obligation) {
    if (task.has_ended() || may_be_dropped(allocation, task, context.now)) return;
    if (allocation.has_dynamic_volumes() && !task.serves()) return;
    const Instant ready = std::max({allocation.doubted_until, allocation.grace_until,
                                    later(allocation.prepared_at, registration_wait(allocation))});
    obligation.add(std::max({ready, task.start.latest, task.startable_since}), "the start",
                   task.name());
    // The agent looks at its wall clock once in a minute.
    obligation.add(std::max({ready, task.off_schedule_since, context.agent.clock_jumped_at + 1min}),
                   "the scheduled pause or start", task.name());
}

}  // namespace drover::sim::task_model
