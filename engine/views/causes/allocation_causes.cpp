#include "engine/views/causes/allocation_causes.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/scheduler/reconcile/classify.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/scheduler/reconcile/successors.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/follow_up.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/state/rules/start_waits.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/holder_waits.hpp"

namespace drover::views {
namespace {

using state::ClientStatus;

constexpr std::string_view out_of_memory_text = "ran out of memory";

std::string exit_text(const schema::TaskEvent& event) {
    const auto is_oom = [](const auto& one) {
        return one.key() == "oom_killed" && one.value() == "true";
    };
    if (std::ranges::any_of(event.details(), is_oom)) return std::string{out_of_memory_text};
    if (event.signal() != 0) return "killed by signal " + std::to_string(event.signal());
    return "exit " + std::to_string(event.exit_code()) +
           (event.message().empty() ? "" : ": " + event.message());
}

// Returns the event that began the task's latest failure. A task that its agent stops also exits,
// but the reason is in an earlier event. Returns null if a requested restart explains the exit.
const schema::TaskEvent* latest_failure(const schema::TaskState& task) {
    const schema::TaskEvent* exit = nullptr;
    for (auto event = task.events().rbegin();
         event != task.events().rend() && event->type() != "Started"; ++event) {
        if (event->type() == "Terminated") {
            exit = &*event;
        } else if (!failure_text(*event).empty()) {
            return &*event;
        } else if (event->type() == "Restart Signaled" || event->type() == "Pausing") {
            return nullptr;
        }
    }
    return exit;
}

std::int64_t memory_limit(const state::AllocationRow& row, const std::string& task) {
    const auto resources = row.body.allocated_resources();
    const auto found =
        std::ranges::find(resources.tasks(), task, &schema::AllocatedTaskResources::task);
    if (found == resources.tasks().end()) return 0;
    return std::max(found->memory().memory_mb(), found->memory().memory_max_mb());
}

std::optional<Cause> task_failure(const state::AllocationRow& row, const schema::TaskState& task) {
    const schema::TaskEvent* const event = latest_failure(task);
    if (event == nullptr) return std::nullopt;
    std::string text = event->type() == "Terminated" ? exit_text(*event) : failure_text(*event);
    if (text == out_of_memory_text)
        text += " at its limit of " + mib_text(memory_limit(row, task.task()));
    if (text == "exit 0") text += ", but the task should keep running";
    // Without the allocation's ID in paths, equal errors have equal texts.
    const std::string id = row.id.text();
    for (std::size_t at = text.find(id); at != std::string::npos; at = text.find(id, at))
        text.replace(at, id.size(), "*");
    Cause cause = make_cause(Cause::FAILING, Cause::TASK_FAILED, text);
    cause.set_task(task.task());
    cause.set_exit_code(event->exit_code());
    return cause;
}

// A failed deployment replaces none of the allocations that it has failed on.
bool is_halted_by_deployment(const state::StateView& view, const state::AllocationRow& row) {
    const state::DeploymentPtr deployment = view.latest_deployment(state::job_of(row));
    const state::JobPtr job = view.job(state::job_of(row));
    return deployment && job && status_of(*deployment) == schema::DeploymentStatus::failed &&
           deployment->job_version() == job->version() &&
           deployment->id() == row.body.deployment_id() && !row.body.deployment_status().healthy();
}

// The allocation of a system job is replaced only on its own node.
bool is_on_closed_node(const state::StateView& view, const state::AllocationRow& row) {
    if (!runs_on_every_node(*row.job)) return false;
    const state::NodePtr node = view.node(row.node_id);
    return !node || status_of(*node) != schema::NodeStatus::ready ||
           eligibility_of(*node) != schema::Eligibility::eligible;
}

// The note of an attempt without room outlasts that wait if a clock was ahead at the time.
bool replacement_lacks_room(const state::StateView& view, const state::AllocationRow& row) {
    return scheduler::last_reschedule_failed(row) &&
           queued_allocations(view, state::job_of(row), row.body.task_group()) != 0;
}

void add_reschedule_wait(Cause& cause, const state::StateView& view,
                         const state::AllocationRow& row) {
    // Batch work without a retry is over. A placement that has failed is a wait of its own.
    const bool is_over = runs_to_completion(*row.job) && cause.retry_at() == 0;
    const bool lacks_room = replacement_lacks_room(view, row) && cause.retry_at() == 0;
    if (is_over || lacks_room || is_on_closed_node(view, row) || is_halted_by_deployment(view, row))
        return;
    *cause.mutable_wait() =
        allocation_wait(row, {.kind = WaitKind::reschedule,
                              .reason = "waits for a replacement: " + cause.text(),
                              .remedy = remedies::reschedule(*row.job),
                              .since = scheduler::fail_time_of(row),
                              .until = WallTime{cause.retry_at()}});
}

Cause of_failed(const state::StateView& view, const state::AllocationRow& row) {
    std::optional<Cause> cause;
    for (const schema::TaskState& task : row.body.task_states()) {
        if (task.failed() && !cause) cause = task_failure(row, task);
    }
    if (!cause) {
        const std::string_view description = row.body.client_description();
        cause = make_cause(Cause::FAILING, Cause::TASK_FAILED,
                           description.empty() ? "failed" : description);
    }
    const bool is_stopped = row.server_terminal() && !scheduler::failed_in_drain(row);
    if (!row.body.next_allocation().empty() || is_stopped) return *cause;
    const auto follow_up = state::pending_follow_up(view, row);
    if (is_halted_by_deployment(view, row)) {
        cause->mutable_text()->append(", and its deployment has failed");
    } else if (row.body.desired_transition().force_reschedule()) {
        // An operator has ended its delay, and has given it another attempt.
    } else if (follow_up) {
        cause->set_retry_at(follow_up->wait_until());
    } else if (const auto next = scheduler::next_reschedule(row); !next || !next->eligible) {
        cause->mutable_text()->append(", no retry is left");
    } else if (!replacement_lacks_room(view, row)) {
        cause->set_retry_at(next->at.value());  // it shares the follow-up of another failure
    }
    add_reschedule_wait(*cause, view, row);
    return *cause;
}

// Turns "nomad.var.block(db@default.global)" into "the variable db in namespace default".
std::string with_variable_names(std::string text) {
    constexpr std::string_view call = "nomad.var.block(";
    for (std::size_t at = text.find(call); at != std::string::npos; at = text.find(call, at + 1)) {
        const std::size_t space = text.find('@', at), region = text.find('.', space);
        const std::size_t end = text.find(')', region);
        if (end == std::string::npos) break;
        text.erase(region, end + 1 - region).replace(space, 1, " in namespace ");
        text.replace(at, call.size(), "the variable ");
    }
    return text;
}

// Returns nothing unless the first thing that a template misses is a variable that does not exist.
std::optional<Remedy> variable_remedy(const std::string& message) {
    constexpr std::string_view call = "Missing: nomad.var.block(";
    const std::size_t space = message.find('@'), region = message.find('.', space);
    const bool has_failed = message.contains("): ");
    if (!message.starts_with(call) || region == std::string::npos || has_failed)
        return std::nullopt;
    return remedies::put_variable(message.substr(space + 1, region - space - 1),
                                  message.substr(call.size(), space - call.size()));
}

Wait task_wait(const state::AllocationRow& row, const schema::TaskState& task, const Cause& cause) {
    WaitSpec spec{.kind = WaitKind::start,
                  .reason = "task " + quoted(task.task()) + ": " + cause.text(),
                  .remedy = remedies::try_again(row),
                  .until = WallTime{cause.retry_at()}};
    if (task.events().empty()) return allocation_wait(row, std::move(spec));
    const schema::TaskEvent& last = latest_progress(task);
    spec.since = WallTime{last.time()};
    if (cause.kind() == Cause::TASK_FAILED) spec.reason = "waits for a restart of " + spec.reason;
    if (auto remedy = variable_remedy(last.display_message())) spec.remedy = std::move(*remedy);
    if (cause.kind() == Cause::RESTART) spec.kind = WaitKind::budget;
    if (task.paused().ends_with("pause")) {
        spec.kind = WaitKind::pause;
        spec.remedy = remedies::resume_task(row, task.task());
    }
    return allocation_wait(row, std::move(spec));
}

bool must_end_first(const state::AllocationRow& row, const std::string& task) {
    const schema::TaskGroup* const group = state::indexed_group(row.job, row.body.task_group());
    return group != nullptr && std::ranges::any_of(group->tasks(), [&](const schema::Task& one) {
               return one.name() == task && one.lifecycle().hook() == "prestart" &&
                      !one.lifecycle().sidecar();
           });
}

std::optional<Cause> of_pending_task(const state::AllocationRow& row,
                                     const schema::TaskState& task) {
    if (task.events().empty()) return std::nullopt;
    const schema::TaskEvent& last = latest_progress(task);
    if (task.paused().ends_with("pause"))
        return make_cause(Cause::UPDATING, Cause::TASK_BLOCKED, "is paused");
    if (last.display_message().starts_with("Waiting for Consul Connect"))
        return make_cause(Cause::WAITING, Cause::TASK_BLOCKED,
                          "is w" + last.display_message().substr(1));
    if (last.display_message().starts_with("Missing: "))
        return make_cause(Cause::WAITING, Cause::TASK_BLOCKED,
                          "a template waits for" +
                              with_variable_names(
                                  last.display_message().substr(last.display_message().find(' '))));
    if (auto failure = task_failure(row, task)) {
        const auto restart =
            std::find_if(task.events().rbegin(), task.events().rend(),
                         [](const auto& one) { return one.type() == "Restarting"; });
        if (restart != task.events().rend()) {
            failure->set_retry_at(saturating_add(restart->time(), restart->start_delay()));
            return failure;
        }
    }
    const bool is_usual =
        last.type() == "Received" || last.type() == "Task Setup" || last.type() == "Restarting";
    if (is_usual || last.display_message().empty()) return std::nullopt;
    return make_cause(Cause::UPDATING, Cause::STARTING, "is starting: " + last.display_message());
}

std::optional<Cause> of_running_task(const state::AllocationRow& row,
                                     const schema::TaskState& task) {
    if (status_of(task) == schema::TaskStatus::running && must_end_first(row, task.task()))
        return make_cause(Cause::UPDATING, Cause::TASK_BLOCKED,
                          "the main tasks wait for this prestart task to end");
    if (task.events().empty() || row.body.restart_wish() == 0) return std::nullopt;
    const std::string& last = task.events().rbegin()->display_message();
    if (!last.starts_with("The rolling restart waits")) return std::nullopt;
    return make_cause(Cause::WAITING, Cause::RESTART, last);
}

// Rules out most allocations without parsing their task states. The status of an allocation with
// one task is that of the task.
bool may_have_pending_task(const state::AllocationRow& row) {
    const bool has_one_task =
        row.job->task_groups_size() == 1 && row.job->task_groups(0).tasks_size() == 1;
    if (has_one_task && row.client_status == ClientStatus::running) return false;
    return row.body.task_states_contain(stored_text(schema::TaskStatus::pending));
}

std::optional<Cause> of_holders(const state::StateView& view, const state::AllocationRow& row) {
    if (auto held = holder_wait(view, row)) {
        Cause cause = make_cause(held->needs_operator ? Cause::WAITING : Cause::UPDATING,
                                 Cause::TASK_BLOCKED, std::move(held->wait));
        // Programs that read only the text have always found the fence in it.
        if (cause.wait().kind() != name_of(WaitKind::predecessor))
            cause.set_text(one_sentence(state::start_wait(view, row)->reason()));
        return cause;
    }
    auto claim = claim_wait(view, row);
    if (!claim) return std::nullopt;
    return make_cause(Cause::WAITING, Cause::TASK_BLOCKED, std::move(*claim));
}

Cause of_unknown(const state::StateView& view, const state::AllocationRow& row) {
    constexpr const char* reason = "waits for a disconnected node";
    // It has a replacement, so nothing is held back.
    if (scheduler::has_successor(view, row) || row.server_terminal())
        return make_cause(Cause::WAITING, Cause::NODE_DOWN, reason);
    const WallTime since = scheduler::last_unknown(row).value_or(WallTime{});
    const Duration limit = scheduler::lost_after(row);
    std::int64_t until = limit > Duration{} ? saturating_add(since.value(), limit.count()) : 0;
    // With `replace`, the wait ends after the reschedule delay.
    const auto follow_up = state::pending_follow_up(view, row);
    if (follow_up && (until == 0 || follow_up->wait_until() < until))
        until = follow_up->wait_until();
    return make_cause(
        Cause::WAITING, Cause::NODE_DOWN,
        allocation_wait(row, {.kind = WaitKind::disconnect,
                              .reason = reason,
                              .remedy = remedies::replace(
                                  row, "replaces it, although its tasks may still run there"),
                              .since = since,
                              .until = WallTime{until}}));
}

std::optional<Cause> of_live(const state::AllocationRow& row) {
    if (row.body.restart_wish() == 0 && !may_have_pending_task(row)) return std::nullopt;
    std::optional<Cause> worst;
    for (const schema::TaskState& task : row.body.task_states()) {
        auto cause = status_of(task) == schema::TaskStatus::pending ? of_pending_task(row, task)
                                                                    : of_running_task(row, task);
        if (!cause || (worst && worst->severity() <= cause->severity())) continue;
        cause->set_task(task.task());
        *cause->mutable_wait() = task_wait(row, task, *cause);
        worst = std::move(cause);
    }
    return worst;
}

}  // namespace

std::string failure_text(const schema::TaskEvent& event) {
    if (event.type() == "Terminated")
        return event.exit_code() == 0 && event.signal() == 0 ? "" : exit_text(event);
    if (!event.driver_error().empty()) return "cannot start: " + event.driver_error();
    const bool is_failure = !event.download_error().empty() ||
                            event.restart_reason().starts_with("healthcheck") ||
                            (event.fails_task() && event.type() != "Not Restarting");
    return is_failure ? event.display_message() : "";
}

Wait serving_wait(const state::AllocationRow& row) {
    WaitSpec spec{WaitKind::start, "waits for its tasks to start", remedies::try_again(row)};
    if (row.client_status == ClientStatus::running) {
        const schema::CheckResults checks = row.body.check_results();
        spec.since = state::served_until(row);
        spec.reason = checks.failing().empty() ? "waits for its tasks to run and its checks to pass"
                                               : "waits for " + checks.failing() + " to pass";
    }
    return allocation_wait(row, std::move(spec));
}

std::optional<Cause> allocation_cause(const state::StateView& view,
                                      const state::AllocationRow& row) {
    std::optional<Cause> cause;
    if (row.client_status == ClientStatus::failed) {
        cause = of_failed(view, row);
    } else if (row.client_status == ClientStatus::lost) {
        cause = make_cause(Cause::FAILING, Cause::NODE_DOWN, "was lost with its node");
    } else if (row.client_status == ClientStatus::unknown) {
        cause = of_unknown(view, row);
    } else if (!row.terminal()) {
        cause = of_holders(view, row);
        if (!cause) cause = of_live(row);
    }
    if (!cause) return std::nullopt;
    cause->set_allocations(1);
    cause->set_allocation_id(row.id.raw());
    cause->set_group(std::string{row.body.task_group()});
    return cause;
}

std::int64_t queued_allocations(const state::StateView& view, const state::JobKey& job,
                                std::string_view group) {
    const state::JobSummaryPtr summary = view.job_summary(job);
    const auto* const counts = summary ? state::row_of_group(summary->summary(), group) : nullptr;
    return counts != nullptr ? counts->queued() : 0;
}

}  // namespace drover::views
