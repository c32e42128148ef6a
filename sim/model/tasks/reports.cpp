#include "sim/model/tasks/reports.hpp"

#include "sim/model/tasks/health.hpp"
#include "sim/model/tasks/services.hpp"
#include "sim/model/tasks/task_events.hpp"

namespace drover::sim::task_model {
namespace {

std::string state_of(const Task& task) {
    if (task.has_ended()) return "dead";
    return task.has_process() ? "running" : "pending";
}

bool is_right_status(const Allocation& allocation, const std::string& status, Instant now) {
    const bool has_ended = std::ranges::all_of(allocation.tasks, &Task::has_ended);
    const auto limit = allocation.orders.find(StopOrder::Kind::run_limit);
    if (has_ended && status == "complete" && limit != allocation.orders.end() &&
        now >= limit->second.given_at)
        return true;
    if (allocation.any_task(&Task::has_failed) && !allocation.any_task(&Task::has_work))
        return status == "failed";
    if (has_ended) return status == "complete";
    return status == (allocation.any_task(&Task::has_process) ? "running" : "pending");
}

// These texts are Nomad's. An allocation that has ended may name its own reason instead.
bool is_described(const schema::Allocation& report) {
    const std::string &status = report.client_status(), &text = report.client_description();
    return (text == "No tasks have started") == (status == "pending") &&
           (text == "Tasks are running") == (status == "running") && !text.empty() &&
           (text != "Failed tasks" || status == "failed") &&
           (text != "All tasks have completed" || status == "complete");
}

void judge_task_states(const Allocation& allocation, const schema::Allocation& report,
                       StepContext& context) {
    for (const Task& task : allocation.tasks) {
        const auto state =
            std::ranges::find(report.task_states(), task.name(), &schema::TaskState::task);
        const bool is_right = state != report.task_states().end() &&
                              state->failed() == task.has_failed &&
                              (state->state() == state_of(task) || task.phase == Phase::recovering);
        context.require(Rule::restart, is_right, "task ", task.name(), " is ", state_of(task),
                        ", but is reported otherwise");
        if (is_right) judge_task_events(task, *state, context);
        if (!is_right || task.has_ended() || allocation.may_end(context.now)) continue;
        context.require(Rule::restart, state->restarts() == task.restarts, "task ", task.name(),
                        " is reported with a wrong number of restarts");
    }
    context.require(Rule::restart, is_described(report), "it is reported as ",
                    report.client_status(), " with the description \"", report.client_description(),
                    "\"");
    context.require(Rule::restart,
                    is_right_status(allocation, report.client_status(), context.now) ||
                        (allocation.resumes_checks && report.client_status() == "pending"),
                    "it is reported as ", report.client_status(), ", which its tasks contradict");
}

void judge_rolling_restart(Allocation& allocation, const schema::ServiceReport& report,
                           StepContext& context) {
    const schema::Allocation& row = *allocation.row;
    if (report.restart_wish() != row.restart_granted())
        allocation.used_restart_slot = row.restart_granted();
    if (allocation.may_end(context.now)) return;
    const bool is_done =
        row.job_restart() != 0 && report.completed_job_restart() == row.job_restart();
    for (Task& task : allocation.tasks) {
        // A restart that only waits for other tasks goes on after a cancel has released its slot.
        if (task.serves() && task.process.has_outdated_files &&
            task.process.stop_cause == StopCause::none) {
            context.require(Rule::due, report.restart_wish() != 0, "task ", task.name(),
                            " has a changed template, but does not ask for a rolling restart");
        }
        if (task.process.template_slot != 0 && task.has_process() && is_main(*task.block)) {
            context.require(Rule::health, report.restart_wish() == task.process.template_slot,
                            "it releases its restart slot while task ", task.name(),
                            " is stopping");
        }
        if (!is_done) continue;
        context.require(Rule::due, !task.process.predates_job_restart,
                        "the job's restart is reported as done, but task ", task.name(),
                        " has not restarted");
        task.owes_job_restart = false;
    }
}

// The servers learn from these results whether the allocation serves.
void judge_check_results(const Allocation& allocation, const schema::Allocation& report,
                         StepContext& context) {
    if (allocation.may_end(context.now) || allocation.checks.empty() ||
        !std::ranges::all_of(allocation.tasks, [](const Task& task) {
            return task.serves() || (task.block->has_lifecycle() && !is_sidecar(*task.block));
        }))
        return;
    bool passes = true;
    for (const Check& check : allocation.checks) {
        // The results of a restarted agent stand until it knows better.
        if (check.history.is_borderline() || check.history.status() == Status::unknown ||
            check.attempts == 0)
            return;
        passes = passes && check.history.counts_as_healthy();
    }
    context.require(Rule::health,
                    report.has_check_results() && report.check_results().pass() == passes,
                    passes ? "its checks pass" : "a check fails", ", but it is reported otherwise");
}

}  // namespace

void judge_report(Allocation& allocation, const schema::Allocation& report, StepContext& context) {
    allocation.report_due = never;
    context.require(Rule::restart, report.report_sequence() != 0,
                    "its report has no sequence number, so the servers cannot order it");
    if (report.has_service_report()) {
        allocation.has_registered_services = !report.service_report().instances().empty();
        judge_registrations(allocation, report.service_report(), context);
        judge_rolling_restart(allocation, report.service_report(), context);
    }
    // Until its end is on disk, an allocation keeps its earlier report.
    const bool is_terminal =
        report.client_status() == "complete" || report.client_status() == "failed";
    const bool has_ended = std::ranges::all_of(allocation.tasks, &Task::has_ended);
    const bool is_over = has_ended || (!allocation.any_task(&Task::has_work) &&
                                       allocation.any_task(&Task::has_failed));
    const bool tells_end =
        is_terminal && std::ranges::all_of(report.task_states(),
                                           [](const auto& task) { return task.state() == "dead"; });
    if (is_over && !tells_end) return;
    judge_task_states(allocation, report, context);
    judge_check_results(allocation, report, context);
    if (!allocation.address.empty() && !allocation.may_end(context.now))
        context.require(Rule::start, report.network_status().address() == allocation.address,
                        "it is reported without the address of its network");
    // An allocation that has ended may repeat its verdict for the earlier deployment that it names.
    const bool repeats_verdict = report.deployment_status().has_healthy() &&
                                 !allocation.any_task(&Task::has_work) &&
                                 report.deployment_id() != allocation.row->deployment_id();
    if (!repeats_verdict) judge_health(allocation, report.deployment_status(), context);
    allocation.is_end_reported = tells_end;
}

}  // namespace drover::sim::task_model
