#include "engine/client/allocation/allocation_services.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/template_calls.hpp"

namespace drover::client {
namespace {

// A template loaded from a file is assumed to list services, since its text is unknown here.
bool may_list_own_service(const schema::TaskGroup& group) {
    const auto is_native = [](const auto& service) { return service.provider() == "nomad"; };
    const auto may_list = [](const schema::Template& one) {
        return schema::may_call(one, {"nomadService", "nomadServices"});
    };
    return std::ranges::any_of(group.services(), is_native) &&
           std::ranges::any_of(group.tasks(), [&](const auto& task) {
               return std::ranges::any_of(task.templates(), may_list);
           });
}

// A group without an update block only waits for its tasks to run and its checks to pass.
HealthRules turn_rules(const schema::TaskGroup& group) {
    constexpr Duration usual_deadline = std::chrono::minutes{5};
    const schema::UpdateStrategy& update = group.update();
    return {Duration{update.min_healthy_time()},
            update.healthy_deadline() > 0 ? Duration{update.healthy_deadline()} : usual_deadline,
            update.health_check() != "task_states"};
}

}  // namespace

bool AllocationServices::are_needed(const Assignment& assignment) {
    const schema::TaskGroup& group = assignment.group();
    const auto has_services = [](const auto& owner) { return !owner.services().empty(); };
    // A restore can bring back a request for a restart, which only a report withdraws.
    return assignment.allocation()->restart_wish() != 0 ||
           assignment.allocation()->job_restart() != 0 || has_services(group) ||
           schema::has_rolling_templates(group) || std::ranges::any_of(group.tasks(), has_services);
}

// Services registered before an agent restart stay registered until all tasks have been recovered.
void AllocationServices::reconcile(const AllocationSetup& setup, const Shutdown& shutdown,
                                   TaskSet& tasks, const Assignment& assignment, Turn& turn) {
    Serving serving{false, {}, turn.config.node, assignment_revision_};
    for (const auto& [name, task] : tasks) {
        if (shutdown.is_requested()) break;
        if (task.is_recovering()) return;
        const TaskKind kind = task.facts().kind;
        if (task.serves())
            serving.tasks.push_back({name, kind, task.attempt(), task.network(), task.variables()});
        if (!task.is_dead() && kind != TaskKind::poststop) serving.is_group_open = true;
    }
    // A task of the mesh starts again only when its service is registered.
    const bool is_meshed = std::ranges::any_of(assignment.group().tasks(),
                                               [](const auto& one) { return !one.kind().empty(); });
    for (const auto& [name, task] : tasks) {
        if (task.is_leaving() && (!is_meshed || task.is_running())) serving.is_group_open = false;
    }
    if (shutdown.is_killing() || !setup.is_built()) {
        serving.is_group_open = false;
    }
    for (const std::string& problem : set_.reconcile(serving, assignment, turn)) {
        tasks.note_all(events::service_problem(problem), turn);
    }
}

void AllocationServices::restart_for_checks(TaskSet& tasks, const Assignment& assignment,
                                            Turn& turn) const {
    for (const CheckTargetPtr& target : set_.needing_restart()) {
        for (auto& [name, task] : tasks) {
            if (!target->task.empty() && target->task != name) continue;
            task.restart_unhealthy(target->check.name(), assignment, turn);
        }
    }
}

// Delays the tasks until the group's own service is registered. Otherwise a template that lists the
// service would change a moment later and restart its task. If no server answers, the tasks start
// after the timeout.
void AllocationServices::await_registration(const AllocationSetup& setup, const Shutdown& shutdown,
                                            const Assignment& assignment, const Turn& turn) {
    constexpr Duration timeout = std::chrono::seconds{5};
    const bool is_due = registration_deadline_ && turn.now >= *registration_deadline_;
    if (is_due || shutdown.is_requested()) end_registration_wait();
    if (!setup.is_ready() || std::exchange(has_begun_, true) || shutdown.is_requested()) return;
    if (turn.catalog_epoch != 0 && may_list_own_service(assignment.group()))
        registration_deadline_ = after(turn.now, timeout);
}

bool AllocationServices::queue_restart(const TaskFilesChanged& event, TaskRunner& task,
                                       Turn& turn) {
    TaskFilesChanged rest = event;
    rest.restart = false;
    if (!rest.signals.empty() || !rest.scripts.empty()) task.on(rest, turn);
    if (!task.serves() || task.attempt() != event.key.attempt) return false;
    if (!restart_.add(event.key, turn.wall)) return false;
    task.note(events::awaiting_turn(), turn);
    return true;
}

bool AllocationServices::follow_job_restart(const Assignment& assignment, WallTime wall) {
    return restart_.set_job_restart(assignment.allocation()->job_restart(), wall);
}

bool AllocationServices::advance_restart(TaskSet& tasks, const Assignment& assignment, Turn& turn) {
    if (restart_.wish() == 0 || !set_.is_known()) return false;
    const auto facts = tasks.facts_for_health();
    const auto step = restart_.advance(assignment.allocation()->restart_granted(), facts,
                                       set_.complaint(), turn_rules(assignment.group()), turn);
    const char* const reason = step.is_job_restart
                                   ? "Rolling restart of the job"
                                   : "Template with change_mode restart re-rendered";
    for (const std::string& name : step.restarts)
        tasks.at(name).restart_in_turn(reason, assignment, turn);
    if (!step.unhealthy.empty()) {
        tasks.note_all(events::keeping_turn(step.unhealthy), turn);
    }
    return step.has_changed;
}

void AllocationServices::store(schema::ClientAllocationRecord& record) const {
    if (restart_.wish() != 0 || restart_.has_had_job_restart())
        *record.mutable_rolling_restart() = restart_.record();
}

// The sequence number follows the wall clock where possible, so that it exceeds the number in any
// delayed report from before an agent restart.
bool AllocationServices::update_report(const Assignment& assignment, bool is_stand_in,
                                       const Turn& turn) {
    if (!set_.is_known()) return false;
    schema::ServiceReport now;
    set_.report(now);
    now.set_restart_wish(restart_.wish());
    now.set_completed_job_restart(restart_.completed_job_restart());
    const schema::TaskGroup& group = assignment.group();
    // An adopted task asks for a turn without rolling templates.
    has_wished_ |= restart_.wish() != 0 || assignment.allocation()->restart_wish() != 0;
    // The empty report of a stand-in deregisters the services of the quarantined allocation.
    if (!is_stand_in && !has_wished_ && !schema::has_native_services(group) &&
        !schema::has_rolling_templates(group) && !restart_.has_had_job_restart()) {
        report_epoch_.reset();  // the servers have dropped the allocation's services
        return false;
    }
    now.set_sequence(report_.sequence());
    const bool is_unchanged = report_epoch_ == turn.catalog_epoch &&
                              now.SerializeAsString() == report_.SerializeAsString();
    if (is_unchanged) return false;
    const auto wall = static_cast<std::uint64_t>(std::max<std::int64_t>(turn.wall.value(), 0));
    now.set_sequence(std::max(now.sequence() + 1, wall));
    report_ = std::move(now);
    report_epoch_ = turn.catalog_epoch;
    return true;
}

bool AllocationServices::update_check_results(const Assignment& assignment, WallTime wall) {
    const auto failing = set_.failing_check();
    if (!failing) return false;
    // Most groups have no checks, and their rows stay without results.
    if (!check_results_ && !set_.has_checks() && !assignment.allocation()->has_check_results())
        return false;
    if (check_results_ && check_results_->failing() == *failing) return false;
    schema::CheckResults& results = check_results_ ? *check_results_ : check_results_.emplace();
    if (results.since() == 0 || results.pass() != failing->empty()) results.set_since(wall.value());
    results.set_pass(failing->empty());
    results.set_failing(*failing);
    // A task without a process has no checks, which proves nothing.
    if (results.pass() && set_.has_checks()) results.set_has_passed(true);
    return true;
}

bool AllocationServices::servers_have_sequence(std::uint64_t sequence) {
    if (sequence <= report_.sequence()) return false;
    report_.set_sequence(sequence);
    report_epoch_.reset();
    return true;
}

void AllocationServices::report(schema::Allocation& update) const {
    if (report_epoch_) *update.mutable_service_report() = report_;
    if (check_results_) *update.mutable_check_results() = *check_results_;
}

std::optional<Instant> AllocationServices::deadline(const Shutdown& shutdown) const {
    if (shutdown.has_begun()) return registration_deadline_;
    return earlier(registration_deadline_, restart_.deadline());
}

}  // namespace drover::client
