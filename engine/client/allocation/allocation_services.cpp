// The parts of AllocationRunner that deal with services: registration, restarts caused by failing
// checks, and rolling restarts.
#include <algorithm>
#include <utility>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/services.hpp"

namespace drover::client {
namespace {

bool needs_offer(const schema::TaskGroup& group) {
    return !group.services().empty() || schema::has_rolling_templates(group) ||
           std::ranges::any_of(group.tasks(),
                               [](const auto& task) { return !task.services().empty(); });
}

// A template loaded from a file is assumed to list services, since its text is unknown here.
bool may_list_own_service(const schema::TaskGroup& group) {
    const auto is_native = [](const auto& service) { return service.provider() == "nomad"; };
    const auto may_list = [](const schema::Template& one) {
        return !one.source_path().empty() ||
               one.embedded_tmpl().find("nomadService") != std::string::npos;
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

void AllocationRunner::prepare_offer(bool is_resumed, bool had_job_restart) {
    const bool restarts = had_job_restart || assignment_.allocation()->job_restart() != 0;
    if (offer_.empty() && (restarts || needs_offer(assignment_.group()))) {
        offer_.push_back({ServiceSet{is_resumed}});
        offer_.front().has_begun = is_resumed;
    }
    if (!offer_.empty()) ++offer_.front().assignment_revision;
}

bool AllocationRunner::probe_due(Turn& turn) {
    return !offer_.empty() && offer_.front().services.probe_due(turn);
}

bool AllocationRunner::on(const ProbeEnded& event, Turn& turn) {
    return !offer_.empty() && offer_.front().services.on(event, turn);
}

std::optional<Instant> AllocationRunner::probe_deadline() const {
    return offer_.empty() || gone_ ? std::nullopt : offer_.front().services.deadline();
}

std::vector<CheckSummary> AllocationRunner::checks() const {
    return offer_.empty() ? std::vector<CheckSummary>{} : offer_.front().services.checks();
}

std::string AllocationRunner::complaint() const {
    return offer_.empty() ? std::string{} : offer_.front().services.complaint();
}

bool AllocationRunner::servers_have_sequence(std::uint64_t sequence) {
    if (offer_.empty() || sequence <= offer_.front().told.sequence()) return false;
    offer_.front().told.set_sequence(sequence);
    offer_.front().told_epoch.reset();
    return true;
}

// Delays the tasks until the group's own service is registered. Otherwise a template that lists the
// service would change a moment later and restart its task. If no server answers, the tasks start
// after the timeout.
void AllocationRunner::await_registration(Turn& turn) {
    constexpr Duration timeout = std::chrono::seconds{5};
    if (offer_.empty()) return;
    Offer& offer = offer_.front();
    const bool is_due = offer.registration_deadline && turn.now >= *offer.registration_deadline;
    if (is_due || stopping_) end_registration_wait();
    if (ground_ != Ground::built || std::exchange(offer.has_begun, true) || stopping_) return;
    if (turn.catalog_epoch != 0 && may_list_own_service(assignment_.group()))
        offer.registration_deadline = after(turn.now, timeout);
}

bool AllocationRunner::awaits_registration() const {
    return !offer_.empty() && offer_.front().registration_deadline.has_value();
}

void AllocationRunner::end_registration_wait() {
    if (!offer_.empty()) offer_.front().registration_deadline.reset();
}

void AllocationRunner::restart_for_checks(Turn& turn) {
    if (offer_.empty() || stopping_ || killing_) return;
    for (const CheckTargetPtr& target : offer_.front().services.needing_restart()) {
        for (auto& [name, task] : tasks_) {
            if (!target->task.empty() && target->task != name) continue;
            task.restart_unhealthy(target->check.name(), assignment_, turn);
        }
    }
}

// Services registered before an agent restart stay registered until all tasks have been recovered.
void AllocationRunner::follow_services(Turn& turn) {
    if (offer_.empty()) return;
    Offer& offer = offer_.front();
    Serving serving{false, {}, turn.config.node, offer.assignment_revision};
    for (const auto& [name, task] : tasks_) {
        if (stopping_) break;
        if (task.is_recovering()) return;
        const TaskKind kind = task.facts().kind;
        if (task.serves())
            serving.tasks.push_back({name, kind, task.attempt(), task.network(), task.variables()});
        if (!task.is_dead() && kind != TaskKind::poststop) serving.is_group_open = true;
    }
    const bool is_leaving =
        std::ranges::any_of(tasks_, [](const auto& one) { return one.second.is_leaving(); });
    if (is_leaving || killing_ || (ground_ != Ground::built && ground_ != Ground::renewing)) {
        serving.is_group_open = false;
    }
    for (const std::string& problem : offer.services.reconcile(serving, assignment_, turn)) {
        for (auto& [name, task] : tasks_) task.note(events::service_problem(problem), turn);
    }
}

// The sequence number follows the wall clock where possible, so that it exceeds the number in any
// delayed report from before an agent restart.
void AllocationRunner::report_services(Turn& turn) {
    if (offer_.empty()) return;
    Offer& offer = offer_.front();
    if (!offer.services.is_known()) return;
    schema::ServiceReport now;
    offer.services.report(now);
    now.set_restart_wish(offer.restart.wish());
    now.set_completed_job_restart(offer.restart.completed_job_restart());
    const schema::TaskGroup& group = assignment_.group();
    if (!schema::has_native_services(group) && !schema::has_rolling_templates(group) &&
        !offer.restart.has_had_job_restart()) {
        return offer.told_epoch.reset();  // the servers have dropped the allocation's services
    }
    now.set_sequence(offer.told.sequence());
    const bool is_told = offer.told_epoch == turn.catalog_epoch &&
                         now.SerializeAsString() == offer.told.SerializeAsString();
    if (is_told) return;
    const auto wall = static_cast<std::uint64_t>(std::max<std::int64_t>(turn.wall.value(), 0));
    now.set_sequence(std::max(now.sequence() + 1, wall));
    offer.told = std::move(now);
    offer.told_epoch = turn.catalog_epoch;
    ++revision_;
}

void AllocationRunner::on_task(const TaskFilesChanged& event, Turn& turn) {
    const auto found = tasks_.find(event.key.task);
    if (found == tasks_.end()) return;
    TaskRunner& task = found->second;
    if (!event.rolling || !event.restart || offer_.empty()) return task.on(event, turn);
    TaskFilesChanged rest = event;
    rest.restart = false;
    if (!rest.signals.empty() || !rest.scripts.empty()) task.on(rest, turn);
    if (!task.serves() || task.attempt() != event.key.attempt) return;
    if (!offer_.front().restart.add(event.key, turn.wall)) return;
    task.note(events::awaiting_turn(), turn);
    save(turn);
}

void AllocationRunner::take_turn(Turn& turn) {
    if (offer_.empty() || stopping_ || killing_) return;
    RollingRestart& restart = offer_.front().restart;
    if (restart.set_job_restart(assignment_.allocation()->job_restart(), turn.wall)) save(turn);
    if (restart.wish() == 0 || !offer_.front().services.is_known()) return;
    // A task that is shutting down must not count as healthy.
    auto tasks = facts();
    for (TaskFacts& task : tasks) {
        const TaskRunner& runner = tasks_.at(task.name);
        if (runner.is_running() && !runner.serves()) task.situation = Situation::pending;
    }
    const auto step = restart.advance(assignment_.allocation()->restart_granted(), tasks,
                                      complaint(), turn_rules(assignment_.group()), turn);
    const char* const reason = step.is_job_restart
                                   ? "Rolling restart of the job"
                                   : "Template with change_mode restart re-rendered";
    for (const std::string& name : step.restarts)
        tasks_.at(name).restart_in_turn(reason, assignment_, turn);
    if (!step.unhealthy.empty()) {
        for (auto& [name, task] : tasks_) task.note(events::keeping_turn(step.unhealthy), turn);
    }
    if (step.has_changed) save(turn);
}

}  // namespace drover::client
