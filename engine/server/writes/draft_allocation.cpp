// Requests about allocations: operators stop them, clients report on them. See draft.hpp.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "engine/control/watchers/rescheduling.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/allocation_ends.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/task_events.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/packed_allocation.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/report_order.hpp"
#include "engine/state/rules/serving.hpp"

namespace drover::server {
namespace {

// Its client is back from where nobody could reach it. It may have had to start its tasks anew, and
// says so first: only then can one be chosen between it and whoever stood in for it.
bool has_returned(const state::AllocationRow& row, const schema::Allocation& update) {
    if (row.client_status == state::ClientStatus::unknown) return true;
    return row.client_status == state::ClientStatus::pending &&
           update.client_status() == "running" && scheduler::last_unknown(row).has_value();
}

// The reschedule delay depends on when the last task ended, and a poststop task ends after the
// allocation has failed.
bool ends_later(const state::AllocationRow& row, const schema::Allocation& update) {
    const std::int64_t known = scheduler::fail_time_of(row).value();
    return std::ranges::any_of(update.task_states(),
                               [known](const auto& task) { return task.finished_at() > known; });
}

// Why this report makes the job worth another look; null where it does not.
const char* trigger_of(const state::StateView& view, const state::AllocationRow& row,
                       const schema::Allocation& update, WallTime wall) {
    const bool returned = has_returned(row, update);
    if (!is_terminal(client_status_of(update)) && !returned) return nullptr;
    const state::JobPtr job = view.job(state::key_of(*row.job));
    if (!job) return "job-deregister";
    if (returned) return "reconnect";
    const schema::TaskGroup* group = state::indexed_group(job, row.body.task_group());
    if (group == nullptr) return nullptr;
    // Its replacement need not wait for stop_on_client_after any longer.
    if (state::needs_fence(row) && !row.body.followup_eval_id().empty()) return "alloc-failure";
    // Its node never had it, and a restore has made it desired again.
    if (update.client_status() == "lost" && !row.terminal()) return "alloc-failure";
    // A service has no end of its own: its client has stopped this one for want of servers, or on
    // an order that a restore has undone.
    const bool is_missed = update.client_status() == "complete" &&
                           !job->type().ends_with("batch") && !row.server_terminal();
    // A group without a main task does end by itself, and each replacement would end at once too.
    if (is_missed && !std::ranges::all_of(group->tasks(), &schema::Task::has_lifecycle))
        return "alloc-failure";
    if (update.client_status() != "failed") return nullptr;
    // Told once more. What was to look after it before it failed is no reason to leave it alone.
    const bool is_known = row.client_status == state::ClientStatus::failed;
    if (is_known && !row.body.followup_eval_id().empty() && !ends_later(row, update))
        return nullptr;
    return control::may_be_rescheduled(row, group, wall) ? "alloc-failure" : nullptr;
}

Result<void> check_reporter(const DraftContext& context, const Uuid& node_id) {
    const state::NodePtr node = context.view.node(node_id);
    if (!node) {
        return fail(Errc::not_found,
                    "node " + node_id.text() + " is not registered; register it before reporting");
    }
    if (node->status() == "down" || node->status() == "disconnected") {
        return fail(Errc::conflict, "node " + node_id.text() + " is " + node->status() +
                                        "; it must heartbeat before it reports on allocations");
    }
    return {};
}

// A task keeps only its latest events. Returns true if the stored task has dropped all reported
// ones. Times alone would not prove it: after a clock jump, a newer report still shares events.
bool precedes_stored_events(const schema::TaskState& task, const schema::TaskState& stored) {
    if (stored.events().empty() || stored.events(0).type() == "Received") return false;
    const auto is_earlier = [&](const auto& one) { return one.time() <= stored.events(0).time(); };
    const auto is_stored = [&](const auto& one) {
        return std::ranges::any_of(stored.events(), [&](const auto& other) {
            return other.time() == one.time() && other.type() == one.type();
        });
    };
    return task.restarts() <= stored.restarts() && std::ranges::all_of(task.events(), is_earlier) &&
           std::ranges::none_of(task.events(), is_stored);
}

// Whether the stored events of some task go on after the report's last one, and no task has a last
// event that the state lacks.
bool has_older_events(const schema::Allocation& report,
                      const std::vector<schema::TaskState>& stored) {
    if (std::cmp_not_equal(report.task_states_size(), stored.size())) return false;
    bool is_older = false;
    auto known = stored.begin();  // both are in the order of their names
    for (const schema::TaskState& task : report.task_states()) {
        if (task.task() != known->task() || task.events().empty()) return false;
        const schema::TaskState& stored_task = *known++;
        const auto& events = stored_task.events();
        const schema::TaskEvent& last = *task.events().rbegin();
        const auto found = std::find_if(events.rbegin(), events.rend(), [&](const auto& event) {
            return event.time() == last.time() && event.type() == last.type();
        });
        if (found == events.rend() && !precedes_stored_events(task, stored_task)) return false;
        is_older = is_older || found != events.rbegin();
    }
    return is_older;
}

// Orders reports where no sequence does. The rest of such a report stays valid: it may come from an
// agent that lost its latest write, and have a new health or new services.
void keep_newer_tasks(schema::Allocation& report, const state::AllocationRow& row) {
    const bool is_assumed = row.client_status == state::ClientStatus::lost ||
                            row.client_status == state::ClientStatus::unknown;
    if (is_assumed || (is_terminal(client_status_of(report)) && !state::has_final_status(row)))
        return;
    const std::vector<schema::TaskState> stored = row.body.task_states();
    if (!has_older_events(report, stored)) return;
    report.set_client_status(std::string{row.body.client_status()});
    report.set_client_description(std::string{row.body.client_description()});
    report.mutable_task_states()->Assign(stored.begin(), stored.end());
}

// A drain marks sysbatch work as `alloc stop` does, but it leaves the node ineligible.
bool was_drained(const state::StateView& view, const state::AllocationRow& row) {
    const auto transition = row.body.desired_transition();
    if (row.job->type() == "batch") return transition.migrate_disable_placement();
    const state::NodePtr node = view.node(row.node_id);
    return transition.migrate() && node && node->scheduling_eligibility() == "ineligible";
}

// "complete" would count as done. Agents before 0.4.0 report it after stop_on_client_after, and
// any agent does after a drain, or a stop that a restored snapshot does not contain.
void fail_interrupted_work(const state::StateView& view, schema::Allocation& report,
                           const state::AllocationRow& row) {
    const bool runs_to_completion = row.job->type() == "batch" || row.job->type() == "sysbatch";
    if (!runs_to_completion || report.client_status() != "complete") return;
    const auto transition = row.body.desired_transition();
    // The operator has ended only the poststop tasks of work that had finished.
    if (transition.force() && !transition.migrate() && !row.server_terminal()) return;
    if (!schema::has_interrupted_task(report.task_states())) return;
    const bool by_drain = was_drained(view, row);
    report.set_client_description(by_drain ? "A drain stopped the tasks before they had finished"
                                           : "Tasks were stopped before they had finished");
    if (row.client_status == state::ClientStatus::complete) return;
    if (by_drain || !row.server_terminal()) report.set_client_status("failed");
}

// The report as it goes to the log; none where it has no effect. `timed_out` makes an agent that
// still waits for the answer pull its allocations, from which it learns what the state holds.
Result<std::optional<schema::Allocation>> checked_report(const DraftContext& context,
                                                         schema::Allocation report,
                                                         const state::AllocationRow& row) {
    const bool stores_sequence = context.view.feature_level() >= state::report_order_level;
    const bool has_sequence = report.report_sequence() != 0;
    const bool revives = state::has_final_status(row) && !is_terminal(client_status_of(report));
    if ((has_sequence && revives) || (stores_sequence && state::is_overtaken(report, row))) {
        return fail(Errc::timed_out, "the report on allocation " + row.id.text() +
                                         " is outdated: the servers have a later one; pull the "
                                         "node's allocations and report again");
    }
    fail_interrupted_work(context.view, report, row);
    if (state::has_final_status(row) && report.client_status() != row.body.client_status()) {
        return std::nullopt;
    }
    if (!stores_sequence || !has_sequence) keep_newer_tasks(report, row);
    if (state::has_outdated_health(report, row)) report.clear_deployment_status();
    if (!stores_sequence || !report.deployment_status().has_healthy()) report.clear_deployment_id();
    // A node may still take the allocation for the canary of an earlier deployment.
    if (report.has_deployment_status()) report.mutable_deployment_status()->clear_canary();
    if (!stores_sequence) report.clear_report_sequence();
    report.clear_job();
    if (context.view.feature_level() < state::catalog_level) report.clear_service_report();
    if (context.view.feature_level() < state::serving_level) report.clear_check_results();
    report.set_modify_time(context.mint.wall.value());
    return report;
}

// The parts of a report that its client owns, and of those what is news: the log, the tables and
// the snapshots are full of them.
void note_report(schema::AllocationClientUpdate& body, schema::Allocation report,
                 const state::AllocationRow& row) {
    report.clear_namespace_();
    report.clear_node_id();
    report.clear_job_id();
    report.clear_task_group();
    schema::shorten_task_events(report);
    state::AllocationChange tasks;
    tasks.set_all(schema::Allocation::kTaskStatesFieldNumber, report.task_states());
    if (tasks.is_known_to(row.body)) {
        report.clear_task_states();
        *body.add_with_known_tasks() = std::move(report);
    } else {
        *body.add_allocations() = std::move(report);
    }
}

const std::string* reporting_node(const schema::Request& request) {
    const auto& reports = request.update_allocations().allocations();
    return reports.empty() ? nullptr : &reports[0].node_id();
}

// Counts the reports whose allocation or deployment does not match the view.
std::ptrdiff_t unmatched_reports(const state::StateView& view, const schema::Request& request) {
    return std::ranges::count_if(request.update_allocations().allocations(), [&](const auto& one) {
        const state::AllocationPtr row = view.allocation(state::to_uuid(one.id()));
        return !row || state::has_outdated_health(one, *row);
    });
}

Result<void> check_forced_stop(const state::StateView& view, const state::AllocationRow& row) {
    const state::NodePtr node = view.node(row.node_id);
    if (!node || !schema::predates(*node, 6)) return {};
    return fail(Errc::conflict, "node " + node->name() +
                                    " runs a release before 0.6.0, which cannot force a stop; "
                                    "upgrade its agent, or use `alloc stop -no-shutdown-delay` "
                                    "and `alloc signal -s SIGKILL`");
}

// Says why a stop has no effect yet. It is empty if nothing is in its way.
std::string stop_warning(const state::StateView& view, const state::AllocationRow& row) {
    const auto& settings = view.scheduler_configuration();
    if (!row.terminal() && settings && settings->held())
        return "the stop waits for `drover operator migrate release`";
    if (!row.terminal() && settings && settings->pause_eval_broker())
        return "the stop waits for the scheduler, which an operator has paused";
    if (state::has_final_status(row) || !state::is_away(view.tables(), row.node_id)) return {};
    return "node " + std::string{row.body.node_name()} +
           " is unreachable, so the allocation's tasks stop only when that node returns";
}

void fill_stop_response(const AppliedWrite& written) {
    fill_stopped_allocation_response(written);
    for (const auto& one : written.entry.transition_allocations().transitions()) {
        schema::AllocationStopped& stopped = *written.response.mutable_allocation_stopped();
        stopped.set_is_forced(one.transition().force());
        if (const auto row = written.after.allocation(state::to_uuid(one.allocation_id())))
            stopped.set_warning(stop_warning(written.after, *row));
    }
}

Result<Draft> draft_stop_allocation(const DraftContext& context) {
    const auto& request = context.request.stop_allocation();
    const Uuid id = state::to_uuid(request.allocation_id());
    const state::AllocationPtr row = context.view.allocation(id);
    if (!row) return fail(Errc::not_found, "allocation not found: " + id.text());
    if (request.force()) {
        if (auto checked = check_forced_stop(context.view, *row); !checked)
            return tl::unexpected{checked.error()};
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_transition_allocations();
    auto& one = *body.add_transitions();
    one.set_allocation_id(row->id.raw());
    // Hurrying an end must not turn it into a migration, which would repeat finished work.
    const bool is_ending = row->terminal() || (row->client_status != state::ClientStatus::unknown &&
                                               !state::remaining_poststop_task(*row).empty());
    // A migration of a stopped allocation would keep quota for a replacement that nobody needs.
    const bool is_unneeded = row->server_terminal() && row->job->type() == "service";
    if (!is_unneeded && (!request.force() || !is_ending))
        one.mutable_transition()->set_migrate(true);
    if (request.force()) one.mutable_transition()->set_force(true);
    // A drain also marks it for migration, but only an operator overrules `replace = false`.
    if (row->client_status == state::ClientStatus::unknown && !row->terminal())
        one.mutable_transition()->set_force_reschedule(true);
    if (request.reschedule()) one.mutable_transition()->set_reschedule(true);
    if (request.no_shutdown_delay()) one.mutable_transition()->set_no_shutdown_delay(true);
    const state::JobPtr job = context.view.job(state::key_of(*row->job));
    *body.add_evaluations() =
        control::new_evaluation(context.mint, job ? *job : *row->job, "alloc-stop");
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_update_allocations(const DraftContext& context) {
    auto entry = entry_for(context);
    auto& body = *entry->mutable_update_allocations();
    std::map<state::JobKey, schema::Evaluation> evaluations;
    std::map<Uuid, bool> checked_nodes;
    const bool notes_news_alone =
        state::effective_level(context.view.feature_level()) >= state::reports_level;
    for (const auto& update : context.request.update_allocations().allocations()) {
        const state::AllocationPtr row = context.view.allocation(state::to_uuid(update.id()));
        // Empty servers must not acknowledge an ended allocation: its node would delete the files.
        const Uuid reporter = state::to_uuid(update.node_id());
        if (!row && !update.node_id().empty() && !context.view.node(reporter))
            return tl::unexpected{check_reporter(context, reporter).error()};
        if (!row) continue;  // collected meanwhile: the client will hear of it
        if (!std::exchange(checked_nodes[row->node_id], true)) {
            if (const auto checked = check_reporter(context, row->node_id); !checked) {
                return tl::unexpected{checked.error()};
            }
        }
        auto checked = checked_report(context, update, *row);
        if (!checked) return tl::unexpected{checked.error()};
        if (!checked->has_value()) continue;
        schema::Allocation& report = **checked;
        const char* trigger = trigger_of(context.view, *row, report, context.mint.wall);
        if (notes_news_alone) {
            note_report(body, std::move(report), *row);
        } else {
            *body.add_allocations() = std::move(report);
        }
        const state::JobKey key = state::key_of(*row->job);
        if (trigger == nullptr || evaluations.contains(key)) continue;
        const state::JobPtr job = context.view.job(key);
        evaluations.emplace(key,
                            control::new_evaluation(context.mint, job ? *job : *row->job, trigger));
    }
    for (auto& [key, evaluation] : evaluations) *body.add_evaluations() = std::move(evaluation);
    if (body.allocations().empty() && body.with_known_tasks().empty()) return Draft{nullptr};
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> allocation_writes() {
    static constexpr std::array table{
        Write{schema::Request::kStopAllocation, AppliedView{}, draft_stop_allocation,
              fill_stop_response},
        Write{schema::Request::kUpdateAllocations,
              CommittedView{{reporting_node}, unmatched_reports}, draft_update_allocations},
    };
    return table;
}

}  // namespace drover::server
