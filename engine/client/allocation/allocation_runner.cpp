#include "engine/client/allocation/allocation_runner.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/allocation/group_network.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/allocation_ends.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

// A plain stop would end as "complete".
void repeat_failure(TaskSet& tasks, const Assignment& assignment, Turn& turn) {
    for (auto& [name, task] : tasks) {
        if (is_poststop(task.facts())) continue;
        task.fail_setup("the allocation had failed before the agent was restarted", assignment,
                        turn);
    }
}

}  // namespace

AllocationRunner::AllocationRunner(Assignment assignment, Turn& turn)
    : assignment_{std::move(assignment)}, tasks_{assignment_, turn} {
    update_services();
    setup_.await_record(save(turn));
    if (!assignment_.wants_run()) shutdown_.request(assignment_, turn.now);
}

AllocationRunner::AllocationRunner(Assignment assignment, const records::StoredAllocation& stored,
                                   Instant now)
    : assignment_{std::move(assignment)},
      tasks_{assignment_, stored, now},
      setup_{stored},
      health_{stored.record},
      orphaned_{stored.record.orphaned()},
      quarantine_reason_{stored.record.quarantine_reason()} {
    const auto& restart = stored.record.rolling_restart();
    if (restart.wish() != 0 || restart.job_restart() != 0 || is_quarantined() ||
        AllocationServices::are_needed(assignment_))
        services_.emplace_back(restart);
}

void AllocationRunner::update_services() {
    if (auto* const existing = services()) return existing->assignment_changed();
    if (AllocationServices::are_needed(assignment_)) services_.emplace_back();
}

void AllocationRunner::recover(Turn& turn) {
    for (auto& [name, task] : tasks_) task.recover(assignment_, turn);
    if (orphaned_ || is_quarantined()) return resume_set_aside(turn);
    if (may_run_tasks()) server_wait_.doubt_record(assignment_, turn.now);
    // A stop for lack of servers goes on in the tasks' order.
    if (tasks_.any(&TaskRunner::awaits_failing_kill)) {
        SOMETIMES("client.stop_without_servers_resumed");
        server_wait_.end_doubt();
        shutdown_.request_now({.skips_delays = true}, turn.now);
    }
    if (assignment_.must_stop()) shutdown_.request(assignment_, turn.now);
    setup_.recover(tasks_, assignment_, turn);
}

bool AllocationRunner::servers_reached(const std::string& client_status, Turn& turn) {
    // A server that holds the allocation for ended may have replaced it: what was lost stays down.
    const schema::StoredEnum<schema::ClientStatus> status{client_status};
    const bool goes_on = !is_terminal(status);
    bool changed = server_wait_.servers_reached();
    // This agent told the servers that the allocation had ended, and could not write that to its
    // own disk. The replacement may run by now.
    const bool was_over = is_final(status);
    if (was_over && !is_forgotten_end_ && !tasks_.all_dead()) {
        SOMETIMES("client.end_forgotten_by_disk");
        is_forgotten_end_ = changed = true;
        shutdown_.request(assignment_, turn.now);
        if (client_status == "failed") repeat_failure(tasks_, assignment_, turn);
    }
    for (auto& [name, task] : tasks_) {
        if (!task.is_lost()) continue;
        changed = true;
        if (goes_on && (!shutdown_.is_requested() || is_poststop(task.facts()))) {
            SOMETIMES("client.lost_task_restarts");
            task.servers_reached(assignment_, turn);
        } else {
            task.kill(ShutdownDelay::skip, assignment_, turn);
        }
    }
    return changed;
}

void AllocationRunner::update(Assignment assignment, Turn& turn) {
    if (assignment.task_names() != assignment_.task_names()) {
        turn.report(Severity::error,
                    "allocation " + assignment_.id().text() +
                        ": an update that changes its list of tasks is not applied");
        return;
    }
    const bool other_deployment =
        assignment.allocation()->deployment_id() != assignment_.allocation()->deployment_id();
    if (assignment_.allocation()->has_network_status()) {
        assignment.set_network(assignment_.allocation()->network_status());
    }
    assignment_ = std::move(assignment);
    for (auto& [name, task] : tasks_) task.update(assignment_);
    update_services();
    ++revision_;
    if (other_deployment) {
        SOMETIMES("client.joins_other_deployment");
        health_ = {};
    }
    save(turn);
    const bool ended = is_terminal(client_status_of(*assignment_.allocation()));
    if (assignment_.must_stop() || ended) shutdown_.request(assignment_, turn.now);
}

void AllocationRunner::remove(Turn& turn) {
    if (is_removed()) return;
    removal_ = Removal::requested;
    server_wait_.end_doubt();
    // No command can name a collected allocation, so nobody could end its shutdown delay.
    shutdown_.request_now({.includes_poststop = true, .skips_delays = true}, turn.now);
}

void AllocationRunner::on(const GroundPrepared& news, Turn& turn) {
    if (!setup_.awaits_host()) return;
    // They are not to be fetched again by an agent that dies before a task has started.
    const bool has_data = heir_of() && assignment_.group().ephemeral_disk().migrate();
    setup_.complete();
    auto network = news.network ? std::optional{*news.network} : std::nullopt;
    // Only Nomad has recorded the DNS settings of an adopted network.
    if (const auto& known = assignment_.allocation()->network_status();
        network && known.has_dns() && known.address() == network->address())
        *network->mutable_dns() = known.dns();
    const bool has_news = network && !assignment_.has_network(*network);
    if (has_news) assignment_.set_network(*network);
    if (has_news) ++revision_;
    if (has_news) update_services();
    if (has_news || has_data) save(turn);
}

void AllocationRunner::on(const GroundFailed& news, Turn& turn) {
    if (setup_.awaits_host()) setup_.fail(news.reason, tasks_, assignment_, turn);
}

void AllocationRunner::on_task(const TaskFilesChanged& news, Turn& turn) {
    TaskRunner* const task = tasks_.find(news.key.task);
    if (task == nullptr) return;
    // A takeover can change the files of all adopted tasks at once, so they restart in turn.
    const bool is_rolling = news.restart && (news.rolling || task->is_adopted());
    if (is_rolling && task->is_adopted() && services() == nullptr) services_.emplace_back();
    if (!is_rolling || services() == nullptr) return task->on(news, turn);
    if (services()->queue_restart(news, *task, turn)) save(turn);
}

bool AllocationRunner::note_disk_use(std::uint64_t bytes, Turn& turn) {
    constexpr std::uint64_t mib = 1024 * 1024;
    const std::int64_t requested = assignment_.group().ephemeral_disk().size_mb();
    if (disk_use_noted_ || requested <= 0 || bytes / mib <= static_cast<std::uint64_t>(requested)) {
        return false;
    }
    disk_use_noted_ = true;
    tasks_.note_all(events::disk_exceeded(bytes / mib, requested), turn);
    return true;
}

bool AllocationRunner::awaits_disk() const {
    if (setup_.is_storing() || is_removed()) return true;
    if (setup_.is_waiting() && !tasks_.all_dead()) return true;
    return tasks_.any(&TaskRunner::awaits_disk);
}

void AllocationRunner::rest_if_idle() {
    const bool ending = is_removed() || (shutdown_.is_requested() && !tasks_.all_dead());
    if (ending || awaits_disk() || is_bounded()) return;
    if (!tasks_.all(&TaskRunner::is_idle)) return;
    for (auto& [name, task] : tasks_) task.rest();
    assignment_.rest();
}

StateWriteId AllocationRunner::save(Turn& turn) {
    schema::ClientAllocationRecord record;
    record.set_directory_built(setup_.has_directory());
    record.set_orphaned(orphaned_);
    record.set_quarantine_reason(quarantine_reason_);
    health_.store(record);
    if (services() != nullptr) services()->store(record);
    const std::string key = records::allocation_key(assignment_.id());
    const auto& allocation = *assignment_.allocation();
    if (!turn.jobs_apart) {
        // For releases that look for the job there, and need no more of it.
        schema::Allocation whole = allocation;
        *whole.mutable_job() = assignment_.job()->with_only(allocation.task_group());
        return turn.journal.put(key, records::with_allocation(whole, record).bytes);
    }
    turn.journal.put(records::job_name_key(assignment_.id()),
                     std::make_shared<const std::string>(assignment_.job()->name()));
    auto written = records::with_allocation(allocation, record);
    assignment_.keep(written.bytes, written.part);
    return turn.journal.put(key, std::move(written.bytes));
}

void AllocationRunner::settle(bool clear, Turn& turn) {
    if (gone()) return;
    shutdown_.check_deadlines(setup_.is_built(), tasks_, assignment_, turn);
    setup_.advance(clear && !shutdown_.has_begun(), tasks_, assignment_, turn);
    if (services() != nullptr) {
        services()->await_registration(setup_, shutdown_, assignment_, turn);
        if (!shutdown_.has_begun()) services()->restart_for_checks(tasks_, assignment_, turn);
    }
    tasks_.continue_restarts(assignment_, turn);
    if (!assignment_.wants_run() || client_status_ == "failed") {
        for (auto& [name, task] : tasks_) task.bound_poststop(assignment_, turn);
    }
    settle_tasks(turn);
    if (services() != nullptr) settle_services(*services(), turn);
    conclude(tasks_.facts());
    watch_health(turn);
    // Servers may give its ports to others as soon as they know of its end.
    if (tasks_.all_dead() && setup_.release_network()) {
        if (is_quarantined() || has_own_network(assignment_))
            turn.cleanups.end_network(assignment_.id(), turn);
    }
    if (is_removed()) dismantle(turn);
}

void AllocationRunner::settle_services(AllocationServices& services, Turn& turn) {
    services.reconcile(setup_, shutdown_, tasks_, assignment_, turn);
    if (!shutdown_.has_begun()) {
        if (services.follow_job_restart(assignment_, turn.wall)) save(turn);
        if (services.advance_restart(tasks_, assignment_, turn)) save(turn);
        tasks_.continue_restarts(assignment_, turn);
    }
    // This deregisters the tasks whose rolling restart has just begun.
    services.reconcile(setup_, shutdown_, tasks_, assignment_, turn);
    if (services.update_report(assignment_, is_quarantined(), turn)) ++revision_;
    if (!shutdown_.has_begun() && services.update_check_results(assignment_, turn.wall))
        ++revision_;
}

std::optional<Uuid> AllocationRunner::awaits_data_of() const {
    if (setup_.may_have_files() || shutdown_.has_begun() || tasks_.all_dead()) return std::nullopt;
    return assignment_.group().ephemeral_disk().migrate() ? heir_of() : std::nullopt;
}

bool AllocationRunner::is_ending() const {
    if (tasks_.all_dead()) return !setup_.is_network_released() && has_own_network(assignment_);
    return shutdown_.has_begun() || client_status_ == "failed";
}

// Every change of one task may concern the others, so everything is looked at until nothing moves.
// It ends: each round but the last takes some task a step further, and no task goes in circles
// without time or an answer passing.
void AllocationRunner::settle_tasks(Turn& turn) {
    while (true) {
        const auto before = tasks_.facts();
        shutdown_.advance(before, tasks_, assignment_, turn);
        tasks_.advance_lifecycle(shutdown_.is_killing());
        if (server_wait_.check_doubt(tasks_, turn.now)) return;
        // Not even what an earlier life of the agent may have started goes on before its network is
        // known to be there.
        if (setup_.is_restoring()) return;
        // A stop must find a process whose start was never confirmed, also without servers.
        const bool is_blocked = setup_.awaits_volumes() && !shutdown_.is_killing();
        if (is_blocked && setup_.is_ready() && !tasks_.all_dead()) return;
        const bool may_be_replaced = server_wait_.grace_end() && !shutdown_.is_requested();
        const bool may_start = setup_.is_ready() && !setup_.awaits_volumes() && !may_be_replaced &&
                               !awaits_registration();
        for (auto& [name, task] : tasks_) {
            // A start that is repeated after a reboot needs its volumes again, also that of a
            // sidecar whose turn to stop has not come.
            if (setup_.awaits_volumes() && task.is_about_to_run()) {
                SOMETIMES("client.repeated_start_awaits_volumes");
                continue;
            }
            const bool is_due = may_start && tasks_.admits(task);
            const bool is_withheld = shutdown_.has_begun() && !is_poststop(task.facts());
            if (is_due && is_withheld && task.attempt() == 0 && !task.is_dead())
                SOMETIMES("client.stop_withholds_first_start");
            task.advance(is_due && !is_withheld, assignment_, turn);
        }
        if (tasks_.facts() == before) return;
    }
}

void AllocationRunner::conclude(const std::vector<TaskFacts>& tasks) {
    const bool failed = std::ranges::any_of(tasks, [](const auto& task) { return task.failed; });
    const bool running = std::ranges::any_of(
        tasks, [](const auto& task) { return task.situation == Situation::running; });
    const bool pending = std::ranges::any_of(
        tasks, [](const auto& task) { return task.situation == Situation::pending; });
    // An end is told only once it is one: until then its resources are not free.
    const bool working = std::ranges::any_of(tasks, has_work);
    const std::string before = client_status_;
    if (shutdown_.ran_too_long() && !running && !pending) {
        client_status_ = "complete";
        client_description_ = "The allocation exceeded its max_run_duration of " +
                              duration_text(Duration{assignment_.group().max_run_duration()});
    } else if (failed && !working) {
        client_status_ = "failed";
        client_description_ = is_quarantined()
                                  ? std::string{schema::quarantine_prefix} + quarantine_reason_
                                  : "Failed tasks";
    } else if (running) {
        client_status_ = "running";
        client_description_ = "Tasks are running";
    } else if (pending) {
        client_status_ = "pending";
        client_description_ = "No tasks have started";
    } else {
        client_status_ = "complete";
        client_description_ = "All tasks have completed";
    }
    if (client_status_ != before) ++revision_;
}

void AllocationRunner::watch_health(Turn& turn) {
    const auto publish = [&] {
        ++revision_;
        save(turn);
    };
    if (client_status_ == "failed" && health_.on_failure(assignment_, turn.wall)) return publish();
    const bool may_run = setup_.is_ready() && !shutdown_.is_requested();
    if (!health_.watch(may_run, assignment_, turn.now)) return;
    const std::string complaint = services() != nullptr ? services()->set().complaint() : "";
    const auto judged = health_.evaluate(tasks_.facts_for_health(), complaint, assignment_, turn);
    if (!judged) return;
    publish();
    if (judged->healthy) return;
    SOMETIMES("client.allocation_unhealthy");
    tasks_.note_all(events::unhealthy(judged->reason), turn);
}

// Everything is asked to go before it is forgotten: an agent that dies in between asks again. And
// not before the end of every task is on disk: an agent that dies in between would otherwise start
// a task whose directory is gone.
void AllocationRunner::dismantle(Turn& turn) {
    if (!tasks_.all(&TaskRunner::finished) || setup_.awaits_host()) return;
    if (turn.cleanups.in_progress(assignment_.id())) return;
    turn.cleanups.destroy_directory(assignment_.id(), turn);
    for (const auto& [name, task] : tasks_) {
        turn.journal.erase(records::task_key(assignment_.id(), name));
    }
    turn.journal.erase(records::job_name_key(assignment_.id()));
    turn.journal.erase(records::allocation_key(assignment_.id()));
    removal_ = Removal::done;
}

std::optional<Instant> AllocationRunner::deadline() const {
    if (gone()) return std::nullopt;
    std::optional<Instant> next = shutdown_.deadline(tasks_, assignment_);
    next = earlier(next, server_wait_.doubt_end());
    const bool is_blocked = setup_.awaits_volumes() && !shutdown_.is_killing();
    if (!setup_.is_restoring() && !is_blocked && !server_wait_.doubt_end()) {
        for (const auto& [name, task] : tasks_) next = earlier(next, task.deadline());
    }
    next = earlier(next, health_.deadline());
    return services() != nullptr ? earlier(next, services()->deadline(shutdown_)) : next;
}

std::optional<Instant> AllocationRunner::probe_deadline() const {
    return services() == nullptr || gone() ? std::nullopt : services()->set().deadline();
}

bool AllocationRunner::is_bounded() const {
    return schema::stop_on_client_after(assignment_.group()).has_value();
}

bool AllocationRunner::take_news() {
    if (lives_by_mistake()) return false;
    std::uint64_t revision = revision_;
    for (const auto& [name, task] : tasks_) revision += task.revision();
    return std::exchange(told_revision_, revision) != revision;
}

schema::Allocation AllocationRunner::report() const {
    const auto& allocation = *assignment_.allocation();
    schema::Allocation told = report_on(allocation, client_status_);
    told.set_client_description(client_description_);
    for (const auto& [name, task] : tasks_) *told.add_task_states() = task.state();
    health_.report(assignment_, told);
    if (allocation.has_network_status()) {
        *told.mutable_network_status() = allocation.network_status();
    }
    if (services() != nullptr) services()->report(told);
    return told;
}

AllocationProgress AllocationRunner::progress() const {
    AllocationProgress progress{assignment_.modify_index(), is_quarantined(), is_removed(), {}};
    for (const auto& [name, task] : tasks_) {
        progress.tasks.push_back({task.attempt(), task.is_dead(),
                                  task.is_dead() && task.state().failed(), task.is_paused(),
                                  task.is_lost(), task.is_leaving()});
    }
    return progress;
}

AllocationSummary AllocationRunner::summary(bool is_brief) const {
    AllocationSummary told{assignment_.id(),    assignment_.name(),       client_status_,
                           client_description_, shutdown_.is_requested(), {}};
    for (const auto& [name, task] : tasks_) {
        const auto state = is_brief && client_status_ != "pending" ? nullptr : task.copy_state();
        told.tasks.push_back({name, state, task.attempt(), task.process_expected()});
    }
    return told;
}

}  // namespace drover::client
