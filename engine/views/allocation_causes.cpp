// See allocation_causes.hpp.
#include "engine/views/allocation_causes.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/start_waits.hpp"
#include "engine/views/words.hpp"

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
        } else if (event->type() == "Restart Signaled") {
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
    const auto follow_up = view.evaluation(state::to_uuid(row.body.followup_eval_id()));
    if (follow_up && follow_up->status() == "pending") {
        cause->set_retry_at(follow_up->wait_until());
    } else if (const auto next = scheduler::next_reschedule(row); !next || !next->eligible) {
        cause->mutable_text()->append(", no retry is left");
    }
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
    const schema::TaskEvent& last = *task.events().rbegin();
    if (last.type() == "Paused")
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
    if (task.state() == "running" && must_end_first(row, task.task()))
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
    return row.body.task_states_contain("pending");
}

std::optional<Cause> of_csi_claims(const state::StateView& view, const state::AllocationRow& row) {
    if (row.client_status != ClientStatus::pending) return std::nullopt;
    for (const auto& attachment : state::attachments_on(view.tables(), row.node_id)) {
        const schema::CsiClaim* const claim = schema::claim_of(*attachment, row.id.raw());
        const std::string delay = claim != nullptr ? schema::delay_of(*attachment, *claim) : "";
        if (!delay.empty())
            return make_cause(Cause::WAITING, Cause::TASK_BLOCKED,
                              "CSI volume " + attachment->volume_id() + ": " + delay);
    }
    return std::nullopt;
}

std::optional<Cause> of_start_wait(const state::StateView& view, const state::AllocationRow& row) {
    const auto wait =
        row.client_status == ClientStatus::pending ? state::start_wait(view, row) : std::nullopt;
    if (!wait) return std::nullopt;
    const bool is_away = state::is_away(view.tables(), state::to_uuid(wait->holder_node_id()));
    return make_cause(is_away ? Cause::WAITING : Cause::UPDATING, Cause::TASK_BLOCKED,
                      wait->reason());
}

std::optional<Cause> of_live(const state::AllocationRow& row) {
    if (row.body.restart_wish() == 0 && !may_have_pending_task(row)) return std::nullopt;
    std::optional<Cause> worst;
    for (const schema::TaskState& task : row.body.task_states()) {
        auto cause =
            task.state() == "pending" ? of_pending_task(row, task) : of_running_task(row, task);
        if (!cause || (worst && worst->severity() <= cause->severity())) continue;
        cause->set_task(task.task());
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

std::optional<Cause> allocation_cause(const state::StateView& view,
                                      const state::AllocationRow& row) {
    std::optional<Cause> cause;
    if (row.client_status == ClientStatus::failed) {
        cause = of_failed(view, row);
    } else if (row.client_status == ClientStatus::lost) {
        cause = make_cause(Cause::FAILING, Cause::NODE_DOWN, "was lost with its node");
    } else if (row.client_status == ClientStatus::unknown) {
        cause = make_cause(Cause::WAITING, Cause::NODE_DOWN, "waits for a disconnected node");
    } else if (!row.terminal()) {
        cause = of_start_wait(view, row);
        if (!cause) cause = of_csi_claims(view, row);
        if (!cause) cause = of_live(row);
    }
    if (!cause) return std::nullopt;
    cause->set_allocations(1);
    cause->set_allocation_id(row.id.raw());
    cause->set_group(std::string{row.body.task_group()});
    return cause;
}

}  // namespace drover::views
