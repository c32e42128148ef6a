#include "sim/model/tasks/events.hpp"

#include "sim/model/tasks/poststop.hpp"
#include "sim/model/tasks/services.hpp"
#include "sim/model/tasks/stops.hpp"

namespace drover::sim::task_model {
namespace {

const schema::TaskGroup& group_in(const schema::Job& job, const std::string& name) {
    return *std::ranges::find(job.task_groups(), name, &schema::TaskGroup::name);
}

std::string tasks_and_services(const schema::TaskGroup& group) {
    std::string bytes;
    for (const auto& service : group.services()) bytes += service.SerializeAsString();
    for (const schema::Task& task : group.tasks()) {
        bytes += task.name();
        for (const auto& service : task.services()) bytes += service.SerializeAsString();
    }
    return bytes;
}

void take_version(Allocation& allocation, const schema::Allocation& row,
                  const std::shared_ptr<const schema::Job>& job) {
    allocation.group = &group_in(*job, row.task_group());
    for (const schema::Task& block : allocation.group->tasks())
        allocation.find(block.name())->block = &block;
    allocation.job = job;
    allocation.row = std::make_shared<const schema::Allocation>(row);

    const bool restarts = row.job_restart() != 0;
    if (restarts) allocation.job_restart_slot = row.restart_granted();
    if (restarts && std::exchange(allocation.job_restart, row.job_restart()) == row.job_restart())
        return;
    for (Task& task : allocation.tasks) {
        task.owes_job_restart = restarts;
        task.process.predates_job_restart = restarts && task.has_process();
    }
}

void begin_restart(Task& task, Instant now) {
    if (std::exchange(task.process.stop_cause, StopCause::restart) != StopCause::restart)
        task.process.restart = {now, now};
}

void end_attempt(Task& task, Instant now) {
    task.process = {};
    task.phase = Phase::waiting;
    task.outcome = Outcome::restart;
    task.start = {now, now};
}

void allow_any_outcome(Task& task) {
    task.budget.reset();
    task.awaits_interval = false;
    task.outcome = Outcome::any;
    task.start.latest = never;
}

void apply_restart_block(const Allocation& allocation, Task& task, Instant now) {
    if (!task.budget) {
        allow_any_outcome(task);
        return limit_poststop_restart(allocation, task, now);
    }
    const std::optional<Window> start = task.budget->spend(allocation.restart_policy(task), now);
    task.outcome = start ? Outcome::restart : Outcome::failure;
    task.start = start.value_or(Window{});
    limit_poststop_restart(allocation, task, now);
}

void count_restart(const Allocation& allocation, Task& task, Instant now) {
    if (task.outcome != Outcome::restart) return;
    ++task.restarts;
    if (!allocation.may_end(now)) task.expect_event("Restarting");
}

// The new agent counts restarts anew, and completes a restart that had been decided.
void hand_over(Task& task, Instant now) {
    task.budget.emplace(now);
    task.awaits_interval = false;
    task.limited_since = never;
    task.limited_ends = 0;
    task.start.earliest = now;
    task.startable_since = task.off_schedule_since = never;
    task.is_leaving = false;
    Process& process = task.process;
    if (!task.has_process() && task.phase != Phase::lost) {
        const bool must_restart = process.stop_cause == StopCause::restart;
        process = {};
        process.predates_agent = task.phase == Phase::starting;
        if (must_restart) begin_restart(task, now);
        return;
    }
    task.phase = Phase::recovering;
    if (process.stop_cause == StopCause::order) process.stop_cause = StopCause::none;
    if (process.restart.earliest != never && process.stop_cause == StopCause::none)
        begin_restart(task, now);
    process.is_stop_sent = process.is_kill_sent = false;
    process.identities.clear();
}

}  // namespace

Allocation placed(const schema::Allocation& row, const std::shared_ptr<const schema::Job>& job,
                  Instant now) {
    Allocation allocation;
    for (const schema::Task& block : group_in(*job, row.task_group()).tasks()) {
        Task& task = allocation.tasks.emplace_back();
        task.block = &block;
        task.expect_event("Received");
        task.budget.emplace(now);
    }
    std::ranges::sort(allocation.tasks, {}, &Task::name);
    take_version(allocation, row, job);
    allocation.first_job = job;
    allocation.received_at = allocation.migration.advanced_at = now;
    allocation.checks = checks_of(*allocation.group);
    follow_desired_status(allocation, now);
    return allocation;
}

bool updated(Allocation& allocation, const schema::Allocation& row,
             const std::shared_ptr<const schema::Job>& job, Instant now) {
    if (tasks_and_services(group_in(*job, row.task_group())) !=
        tasks_and_services(*allocation.group))
        return false;
    if (row.deployment_id() != allocation.row->deployment_id()) {
        const Window before = std::exchange(allocation.health, {}).watch_begins;
        allocation.health.watch_begins = {std::max(before.earliest, now),
                                          std::max(before.latest, now)};
    }
    // A restore has undone an operator's verdict, which had ended the node's watch.
    if (allocation.row->deployment_status().has_healthy() && !row.deployment_status().has_healthy())
        allocation.health.watch_begins.latest =
            std::max(allocation.health.watch_begins.latest, now);
    take_version(allocation, row, job);
    follow_desired_status(allocation, now);
    return true;
}

void listed(Allocation& allocation, const std::string& client_status, Instant now) {
    allocation.is_confirmed = true;
    allocation.doubted_until = std::min(allocation.doubted_until, now);
    follow_client_status(allocation, client_status, now);
}

void prepared(Allocation& allocation, Instant now) {
    allocation.prepared_at = now;
    Window& watch = allocation.health.watch_begins;
    watch = {std::min(watch.earliest, now), now};
}

void agent_restarted(Allocation& allocation, Instant now) {
    // A prestart task must not run beside the main task of the attempt before.
    const auto must_prepare = [](const Task& task) {
        return is_prestart(*task.block) && !is_sidecar(*task.block) && !task.has_ended();
    };
    const auto is_running_main = [](const Task& task) {
        return is_main(*task.block) && task.has_process();
    };
    const bool goes_on_resetting =
        allocation.any_task(must_prepare) && allocation.any_task(is_running_main);
    allocation.stage = goes_on_resetting ? Stage::resetting : Stage::prestart;
    for (Task& task : allocation.tasks) {
        hand_over(task, now);
        ++task.repetitions_allowed;
    }
    allocation.doubted_until = later(
        now, std::max<Duration>(std::chrono::seconds{30}, stop_on_client_after(*allocation.group)));
    allocation.report_due = never;
    allocation.has_registered_services = false;
    allocation.is_confirmed = false;
    allocation.owners_in_consul.clear();
    allocation.address.clear();
    allocation.migration.lookups.clear();
    allocation.migration.is_fetching = false;
    allocation.resumes_checks = true;
    for (Check& check : allocation.checks) {
        check.history.stop();
        check.attempts = 0;
        check.id.clear();
    }

    Health& health = allocation.health;
    health.may_be_known = health.may_be_healthy || health.may_be_unhealthy;
    health.steady_since = health.next_verdict = health.verdict_due = allocation.prepared_at = never;
    health.watch_begins = {std::max(health.watch_begins.earliest, now), never};
    if (allocation.any_task(&Task::attempt)) prepared(allocation, now);

    // Shutdown delays begin again.
    for (auto& [kind, order] : allocation.orders) order.window.latest = never;
    follow_desired_status(allocation, now);
}

void task_runs(Allocation& allocation, Task& task, Instant now) {
    if (task.phase == Phase::starting) {
        allocation.report_due = std::min(allocation.report_due, now);
        task.expect_event("Started");
    }
    task.phase = Phase::running;
    task.has_run = true;
    task.is_leaving = false;
    task.process.running_since = now;
    allocation.first_start = std::min(allocation.first_start, now);
    if (const auto exit = task.process.early_success) task_exited(allocation, task, *exit, now);
}

void task_exited(const Allocation& allocation, Task& task, bool has_succeeded, Instant now) {
    if (task.phase == Phase::starting && task.process.is_launched)
        task.process.early_success = has_succeeded;
    if (!task.has_process() && task.phase != Phase::lost) return;
    const StopCause cause = task.process.stop_cause;
    if (task.has_process()) task.expect_event("Terminated");
    if (task.has_process() && cause == StopCause::order) task.expect_event("Killed");
    const bool has_failed_script = task.process.script_failed_at != never;
    end_attempt(task, now);
    if (has_failed_script) {
        task.outcome = Outcome::failure;
    } else if (cause == StopCause::order) {
        task.outcome = Outcome::success;
    } else if (task.is_paused) {
        return;
    } else if (cause == StopCause::ambiguous) {
        allow_any_outcome(task);  // a restart on request uses no attempt, also of a poststop task
    } else if (cause != StopCause::restart) {
        apply_restart_block(allocation, task, now);
        if (has_succeeded && cause == StopCause::none &&
            runs_to_completion(*allocation.job, *task.block))
            task.outcome = Outcome::success;
    }
    count_restart(allocation, task, now);
}

void start_failed(const Allocation& allocation, Task& task, bool is_recoverable, Instant now) {
    end_attempt(task, now);
    apply_restart_block(allocation, task, now);
    if (!is_recoverable) task.outcome = Outcome::failure;
    count_restart(allocation, task, now);
}

void restart_requested(Task& task, Instant now) {
    if (task.phase == Phase::waiting) task.start = {now, now};
    if (task.phase == Phase::starting || task.has_process()) begin_restart(task, now);
}

void restart_of_all_requested(Allocation& allocation, Instant now) {
    for (Task& task : allocation.tasks) {
        if (task.has_ended() || task.phase == Phase::waiting) end_attempt(task, now);
        task.has_failed = false;
        restart_requested(task, now);
    }
    allocation.stage = Stage::resetting;
}

void set_paused(Task& task, bool is_paused, Instant now) {
    task.is_paused = is_paused;
    if (is_paused) task.process.paused_at = now;
    if (is_paused && (task.has_process() || task.phase == Phase::lost)) begin_restart(task, now);
}

}  // namespace drover::sim::task_model
