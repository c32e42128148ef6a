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

namespace drover::client {
namespace {

bool any_of(const std::vector<TaskFacts>& tasks, auto condition) {
    return std::any_of(tasks.begin(), tasks.end(), condition);
}

bool is_live(const TaskFacts& task) { return task.situation != Situation::dead; }
bool is_poststop(const TaskFacts& task) { return task.kind == TaskKind::poststop; }

// None where nobody waits for the health of such an allocation.
std::optional<HealthRules> health_rules(const Assignment& assignment) {
    const auto& group = assignment.group();
    const bool service = assignment.job()->type() == "service";
    if (!assignment.allocation()->deployment_id().empty()) {
        if (assignment.runs_to_completion() || !group.has_update()) return std::nullopt;
        if (group.update().health_check() == "manual") return std::nullopt;
        return HealthRules{Duration{group.update().min_healthy_time()},
                           Duration{group.update().healthy_deadline()},
                           group.update().health_check() != "task_states"};
    }
    if (!service || !group.has_migrate()) return std::nullopt;
    return HealthRules{Duration{group.migrate().min_healthy_time()},
                       Duration{group.migrate().healthy_deadline()},
                       group.migrate().health_check() != "task_states"};
}

// To write a record for that alone would double what an allocation costs: a directory in which a
// task was started is there, and one in which none was may be asked for again.
bool was_built(const records::StoredAllocation& stored) {
    return stored.record.directory_built() ||
           std::any_of(stored.tasks.begin(), stored.tasks.end(),
                       [](const auto& task) { return task.second.attempt() > 0; });
}

}  // namespace

AllocationRunner::AllocationRunner(Assignment assignment, Turn& turn)
    : assignment_{std::move(assignment)} {
    for (auto& name : assignment_.task_names()) {
        tasks_.emplace(name, TaskRunner{assignment_, name, turn});
    }
    prepare_offer(false);
    recorded_ = save(turn);
    if (!assignment_.wants_run()) begin_stop(turn);
}

AllocationRunner::AllocationRunner(Assignment assignment, const records::StoredAllocation& stored,
                                   Instant now)
    : assignment_{std::move(assignment)},
      ground_{was_built(stored) ? Ground::built : Ground::waiting},
      directory_built_{was_built(stored)},
      orphaned_{stored.record.orphaned()},
      quarantine_reason_{stored.record.quarantine_reason()} {
    for (auto& name : assignment_.task_names()) {
        const auto found = stored.tasks.find(name);
        const auto record =
            found == stored.tasks.end() ? schema::ClientTaskRecord{} : found->second;
        tasks_.emplace(name, TaskRunner{assignment_, name, record, now});
    }
    prepare_offer(true, stored.record.rolling_restart().job_restart() != 0);
    if (has_offer()) offer_.front().restart = RollingRestart{stored.record.rolling_restart()};
    if (stored.record.has_deployment_status()) {
        verdict_ = stored.record.deployment_status();
        verdict_deployment_ = stored.record.deployment_id();
    }
}

void AllocationRunner::recover(Turn& turn) {
    for (auto& [name, task] : tasks_) task.recover(assignment_, turn);
    if (orphaned_ || is_quarantined()) return resume_set_aside(turn);
    doubt_record(turn);
    if (!assignment_.wants_run()) begin_stop(turn);
    if (ground_ != Ground::built || all_tasks_dead() || !has_own_network(assignment_)) return;
    ground_ = Ground::renewing;
    SOMETIMES("client.network_renewed");
    ask_for_ground(turn);
}

bool AllocationRunner::servers_reached(const std::string& client_status, Turn& turn) {
    // A server that holds the allocation for ended may have replaced it: what was lost stays down.
    const bool wanted = !stopping_ && !is_terminal_client_status(client_status);
    bool changed = std::exchange(awaits_servers_until_, std::nullopt).has_value();
    if (std::exchange(may_have_ended_until_, std::nullopt)) changed = true;
    // This agent told the servers that the allocation had ended, and could not write that to its
    // own disk. The replacement may run by now.
    const bool was_over = client_status == "failed" || client_status == "complete";
    if (was_over && !is_forgotten_end_ && !all_tasks_dead()) {
        SOMETIMES("client.end_forgotten_by_disk");
        is_forgotten_end_ = changed = true;
        begin_stop(turn);
        if (client_status == "failed") repeat_failure(turn);
    }
    for (auto& [name, task] : tasks_) {
        if (!task.is_lost()) continue;
        changed = true;
        if (wanted) {
            SOMETIMES("client.lost_task_restarts");
            task.servers_reached(assignment_, turn);
        } else {
            task.kill(ShutdownDelay::skip, assignment_, turn);
        }
    }
    return changed;
}

// A plain stop would end as "complete".
void AllocationRunner::repeat_failure(Turn& turn) {
    for (auto& [name, task] : tasks_) {
        if (is_poststop(task.facts())) continue;
        task.fail_setup("the allocation had failed before the agent was restarted", assignment_,
                        turn);
    }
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
    prepare_offer(false);
    ++revision_;
    if (other_deployment) {
        SOMETIMES("client.joins_other_deployment");
        health_.reset();
        verdict_.reset();
        verdict_deployment_.clear();
    }
    save(turn);
    const bool ended = is_terminal_client_status(assignment_.allocation()->client_status());
    if (!assignment_.wants_run() || ended) begin_stop(turn);
}

void AllocationRunner::begin_stop(Turn& turn) {
    const bool skip = assignment_.skips_shutdown_delay() || !any_process();
    const Duration delay{skip ? 0 : assignment_.group().shutdown_delay()};
    const Instant at = after(turn.now, std::max(delay, Duration{}));
    kill_at_ = stopping_ ? std::min(*kill_at_, at) : at;
    stopping_ = true;
}

void AllocationRunner::remove(Turn& turn) {
    if (removed_) return;
    removed_ = true;
    may_have_ended_until_.reset();
    stopping_ = true;
    kill_at_ = turn.now;
    kill_poststop_ = true;
}

void AllocationRunner::on(const GroundPrepared& news, Turn& turn) {
    if (ground_ != Ground::building && ground_ != Ground::renewing) return;
    // They are not to be fetched again by an agent that dies before a task has started.
    const bool has_data = heir_of() && assignment_.group().ephemeral_disk().migrate();
    ground_ = Ground::built;
    directory_built_ = true;
    const bool has_news = news.network && !assignment_.has_network(*news.network);
    if (has_news) assignment_.set_network(*news.network);
    if (has_news) ++revision_;
    if (has_news) prepare_offer(false);
    if (has_news || has_data) save(turn);
}

void AllocationRunner::on(const GroundFailed& news, Turn& turn) {
    if (ground_ != Ground::building && ground_ != Ground::renewing) return;
    ground_ = Ground::failed;
    for (auto& [name, task] : tasks_) task.fail_setup(news.reason, assignment_, turn);
}

bool AllocationRunner::any_process() const {
    return std::any_of(tasks_.begin(), tasks_.end(),
                       [](const auto& entry) { return entry.second.process_expected(); });
}

bool AllocationRunner::all_tasks_dead() const {
    return std::all_of(tasks_.begin(), tasks_.end(),
                       [](const auto& entry) { return entry.second.is_dead(); });
}

bool AllocationRunner::has_task_ended(const std::string& task) const {
    const auto found = tasks_.find(task);
    return found == tasks_.end() || found->second.state().state() == "dead";
}

bool AllocationRunner::awaits_disk() const {
    if (ground_ == Ground::recording || removed_) return true;
    if (ground_ == Ground::waiting && !all_tasks_dead()) return true;
    return std::any_of(tasks_.begin(), tasks_.end(),
                       [](const auto& entry) { return entry.second.awaits_disk(); });
}

void AllocationRunner::rest_if_idle() {
    const bool ending = removed_ || (stopping_ && !all_tasks_dead());
    if (ending || awaits_disk() || is_bounded()) return;
    const bool idle = std::all_of(tasks_.begin(), tasks_.end(),
                                  [](const auto& entry) { return entry.second.is_idle(); });
    if (!idle) return;
    for (auto& [name, task] : tasks_) task.rest();
    assignment_.rest();
}

std::vector<TaskFacts> AllocationRunner::facts() const {
    std::vector<TaskFacts> all;
    for (const auto& [name, task] : tasks_) all.push_back(task.facts());
    return all;
}

StateWriteId AllocationRunner::save(Turn& turn) {
    schema::ClientAllocationRecord record;
    record.set_directory_built(directory_built_);
    record.set_orphaned(orphaned_);
    record.set_quarantine_reason(quarantine_reason_);
    if (verdict_) {
        *record.mutable_deployment_status() = *verdict_;
        record.set_deployment_id(verdict_deployment_);
    }
    if (has_offer() &&
        (offer_.front().restart.wish() != 0 || offer_.front().restart.has_had_job_restart())) {
        *record.mutable_rolling_restart() = offer_.front().restart.record();
    }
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
    if (gone_) return;
    if (stopping_ && !killing_ && !holds_stop_ && turn.now >= *kill_at_) {
        killing_ = true;
        // What was never set up has nothing to clean up after.
        if (ground_ != Ground::built && ground_ != Ground::renewing) kill_poststop_ = true;
    }
    if (const auto end = end_of_run(); end && turn.now >= *end) {
        SOMETIMES("client.run_limit_exceeded");
        ran_too_long_ = true;
        kill_poststop_ = true;
        end_tasks(events::ran_too_long(Duration{assignment_.group().max_run_duration()}), turn);
    }
    prepare(clear && !awaits_volumes_, turn);
    await_registration(turn);
    restart_for_checks(turn);
    settle_tasks(turn);
    follow_services(turn);
    take_turn(turn);
    follow_services(turn);  // without the tasks whose turn has come
    report_services(turn);
    const auto tasks = facts();
    conclude(tasks, turn);
    watch_health(tasks, turn);
    end_network(turn);
    if (removed_) dismantle(turn);
}

void AllocationRunner::prepare(bool clear, Turn& turn) {
    if (ground_ == Ground::recording) {
        if (turn.journal.is_durable(recorded_)) {
            ground_ = Ground::waiting;
        } else if (turn.journal.failure()) {
            SOMETIMES("client.allocation_not_stored");
            ground_ = Ground::failed;
            for (auto& [name, task] : tasks_) {
                task.fail_setup(
                    "the agent could not store the allocation: " + *turn.journal.failure(),
                    assignment_, turn);
            }
        }
    }
    if (ground_ != Ground::waiting || !clear || stopping_ || killing_ || all_tasks_dead()) return;
    ground_ = Ground::building;
    for (auto& [name, task] : tasks_) task.note(events::building_directory(), turn);
    ask_for_ground(turn);
}

void AllocationRunner::ask_for_ground(Turn& turn) {
    turn.ask(PrepareGround{assignment_.id(), assignment_.task_names(), assignment_.allocation(),
                           group_network(turn.config, assignment_), heir_of()});
}

std::optional<Uuid> AllocationRunner::heir_of() const {
    if (directory_built_) return std::nullopt;  // first, because group() unpacks the assignment
    const auto& disk = assignment_.group().ephemeral_disk();
    if (!disk.sticky() && !disk.migrate()) return std::nullopt;
    return Uuid::from_raw(assignment_.allocation()->previous_allocation());
}

std::optional<Uuid> AllocationRunner::awaits_data_of() const {
    const bool waits = ground_ == Ground::recording || ground_ == Ground::waiting;
    if (!waits || stopping_ || killing_ || all_tasks_dead()) return std::nullopt;
    return assignment_.group().ephemeral_disk().migrate() ? heir_of() : std::nullopt;
}

void AllocationRunner::note_data_move(const std::string& text, Turn& turn) {
    for (auto& [name, task] : tasks_) task.note(events::moving_data(text), turn);
}

// Servers may give its ports to others as soon as they know of its end. One that was never asked
// for here may have been by an earlier life of the agent.
void AllocationRunner::end_network(Turn& turn) {
    const bool asked = ground_ == Ground::building || ground_ == Ground::renewing;
    if (network_ended_ || asked || !all_tasks_dead()) return;
    network_ended_ = true;
    if (is_quarantined() || has_own_network(assignment_))
        turn.cleanups.end_network(assignment_.id(), turn);
}

bool AllocationRunner::is_ending() const {
    if (all_tasks_dead()) return !network_ended_ && has_own_network(assignment_);
    return stopping_ || killing_ || client_status_ == "failed";
}

// Every change of one task may concern the others, so everything is looked at until nothing moves.
// It ends: each round but the last takes some task a step further, and no task goes in circles
// without time or an answer passing.
void AllocationRunner::settle_tasks(Turn& turn) {
    while (true) {
        const auto before = facts();
        if (!killing_) choose_kill(before, turn);
        if (killing_) drive_kill(before, turn);
        advance_lifecycle();
        if (doubts_its_record(turn)) return;
        // Not even what an earlier life of the agent may have started goes on before its network is
        // known to be there.
        if (ground_ == Ground::renewing) return;
        // A stop must find a process whose start was never confirmed, also without servers.
        if (awaits_volumes_ && !killing_ && ground_ == Ground::built && !all_tasks_dead()) return;
        const bool may_be_replaced = awaits_servers_until_ && !stopping_;
        for (auto& [name, task] : tasks_) {
            const bool admitted = ground_ == Ground::built && !restarting_all_ &&
                                  !may_be_replaced && !awaits_registration() && !awaits_volumes_ &&
                                  lifecycle_.admits(task.facts().kind) &&
                                  (!(killing_ || stopping_) || is_poststop(task.facts()));
            task.advance(admitted, assignment_, turn);
        }
        if (facts() == before) return;
    }
}

void AllocationRunner::advance_lifecycle() {
    // A task whose start is being stored has been admitted already, in the old order.
    const bool busy = any_process() || std::ranges::any_of(tasks_, [](const auto& task) {
                          return !task.second.is_dead() && task.second.awaits_disk();
                      });
    if (restarting_all_ && busy && !killing_) return;
    if (std::exchange(restarting_all_, false)) {
        SOMETIMES("client.all_tasks_restart");
        lifecycle_ = Lifecycle{};
    }
    lifecycle_.advance(facts());
}

void AllocationRunner::choose_kill(const std::vector<TaskFacts>& tasks, Turn& turn) {
    const auto works = [](const auto& task) { return is_live(task) && !is_poststop(task); };
    if (!any_of(tasks, works)) return;
    const TaskFacts* failed = nullptr;
    bool leader_dead = false;
    for (const auto& task : tasks) {
        if (is_live(task) || is_poststop(task)) continue;
        if (task.failed && failed == nullptr) failed = &task;
        if (!task.failed && task.leader) leader_dead = true;
    }
    const bool only_sidecars = std::all_of(tasks.begin(), tasks.end(), [](const auto& task) {
        return !is_live(task) || is_poststop(task) || is_sidecar(task.kind);
    });
    if (leader_dead) {
        SOMETIMES("client.leader_task_dead");
        end_tasks(events::leader_dead(), turn);
    } else if (failed != nullptr) {
        SOMETIMES("client.sibling_failed");
        end_tasks(events::sibling_failed(failed->name), turn);
    } else if (only_sidecars) {
        SOMETIMES("client.only_sidecars_left");
        end_tasks(events::main_tasks_dead(), turn);
    }
}

void AllocationRunner::end_tasks(schema::TaskEvent event, Turn& turn) {
    killing_ = true;
    for (auto& [name, task] : tasks_) {
        const auto now_known = task.facts();
        if (!is_live(now_known) || (is_poststop(now_known) && !kill_poststop_)) continue;
        task.note(event, turn);
    }
}

// The leader goes first and alone, so that it may still talk to the others; sidecars go last.
void AllocationRunner::drive_kill(const std::vector<TaskFacts>& tasks, Turn& turn) {
    const auto delay = skips_delays_ || assignment_.skips_shutdown_delay() ? ShutdownDelay::skip
                                                                           : ShutdownDelay::wait;
    const auto rank = [this](const TaskFacts& task) {
        if (is_poststop(task)) return kill_poststop_ ? 1 : 3;
        if (task.leader) return 0;
        return is_sidecar(task.kind) ? 2 : 1;
    };
    int turn_of = 3;
    for (const auto& task : tasks) {
        if (is_live(task)) turn_of = std::min(turn_of, rank(task));
    }
    if (turn_of == 3) return;
    for (const auto& task : tasks) {
        if (rank(task) <= turn_of) tasks_.at(task.name).kill(delay, assignment_, turn);
    }
}

void AllocationRunner::conclude(const std::vector<TaskFacts>& tasks, Turn& turn) {
    const bool failed = any_of(tasks, [](const auto& task) { return task.failed; });
    const bool running =
        any_of(tasks, [](const auto& task) { return task.situation == Situation::running; });
    const bool pending =
        any_of(tasks, [](const auto& task) { return task.situation == Situation::pending; });
    // An end is told only once it is one: until then its resources are not free.
    const bool working =
        any_of(tasks, [](const auto& task) { return is_live(task) && !is_poststop(task); });
    const std::string before = client_status_;
    if (ran_too_long_ && !running && !pending) {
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
    const bool deployed = !assignment_.allocation()->deployment_id().empty();
    const bool decided = verdict_ || assignment_.allocation()->deployment_status().has_healthy();
    if (client_status_ == "failed" && deployed && !decided) decide_health(false, turn);
}

void AllocationRunner::decide_health(bool healthy, Turn& turn) {
    verdict_.emplace();
    verdict_->set_healthy(healthy);
    verdict_->set_timestamp(turn.wall.value());
    verdict_deployment_ = assignment_.allocation()->deployment_id();
    ++revision_;
    save(turn);
}

void AllocationRunner::watch_health(const std::vector<TaskFacts>& tasks, Turn& turn) {
    const bool decided = verdict_ || assignment_.allocation()->deployment_status().has_healthy();
    if (decided || stopping_ || ground_ != Ground::built) {
        health_.reset();
        return;
    }
    if (!health_) {
        const auto rules = health_rules(assignment_);
        if (!rules) return;
        health_.emplace(*rules, turn.now);
    }
    const auto judged = health_->judge(tasks, turn.now, complaint());
    if (!judged) return;
    health_.reset();
    decide_health(judged->healthy, turn);
    if (judged->healthy) return;
    SOMETIMES("client.allocation_unhealthy");
    for (auto& [name, task] : tasks_) task.note(events::unhealthy(judged->reason), turn);
}

// Everything is asked to go before it is forgotten: an agent that dies in between asks again. And
// not before the end of every task is on disk: an agent that dies in between would otherwise start
// a task whose directory is gone.
void AllocationRunner::dismantle(Turn& turn) {
    const bool finished = std::all_of(tasks_.begin(), tasks_.end(),
                                      [](const auto& task) { return task.second.finished(); });
    if (!finished || ground_ == Ground::building || ground_ == Ground::renewing) return;
    if (turn.cleanups.in_progress(assignment_.id())) return;
    turn.cleanups.destroy_directory(assignment_.id(), turn);
    for (const auto& [name, task] : tasks_) {
        turn.journal.erase(records::task_key(assignment_.id(), name));
    }
    turn.journal.erase(records::job_name_key(assignment_.id()));
    turn.journal.erase(records::allocation_key(assignment_.id()));
    gone_ = true;
}

// max_run_duration is elapsed time since the first start of a task, so waits do not count.
std::optional<Instant> AllocationRunner::end_of_run() const {
    std::optional<Instant> began;
    for (const auto& [name, task] : tasks_) began = earlier(began, task.first_start());
    if (!began || ran_too_long_ || all_tasks_dead()) return std::nullopt;
    const Duration limit{assignment_.group().max_run_duration()};
    return limit > Duration{} ? std::optional{after(*began, limit)} : std::nullopt;
}

std::optional<Instant> AllocationRunner::deadline() const {
    if (gone_) return std::nullopt;
    std::optional<Instant> next = end_of_run();
    next = earlier(next, may_have_ended_until_);
    if (ground_ != Ground::renewing && (!awaits_volumes_ || killing_) && !may_have_ended_until_) {
        for (const auto& [name, task] : tasks_) next = earlier(next, task.deadline());
    }
    if (stopping_ && !killing_ && !holds_stop_) next = earlier(next, kill_at_);
    if (health_) next = earlier(next, health_->deadline());
    if (has_offer()) next = earlier(next, offer_.front().registration_deadline);
    if (has_offer() && !stopping_ && !killing_) {
        next = earlier(next, offer_.front().restart.deadline());
    }
    return next;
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
    schema::Allocation told;
    told.set_id(allocation.id());
    told.set_namespace_(allocation.namespace_());
    told.set_node_id(allocation.node_id());
    told.set_job_id(allocation.job_id());
    told.set_task_group(allocation.task_group());
    told.set_client_status(client_status_);
    told.set_client_description(client_description_);
    for (const auto& [name, task] : tasks_) *told.add_task_states() = task.state();
    if (allocation.has_deployment_status()) {
        *told.mutable_deployment_status() = allocation.deployment_status();
    }
    if (verdict_ && verdict_deployment_ == allocation.deployment_id()) {
        told.mutable_deployment_status()->set_healthy(verdict_->healthy());
        told.mutable_deployment_status()->set_timestamp(verdict_->timestamp());
    }
    if (told.deployment_status().has_healthy()) told.set_deployment_id(allocation.deployment_id());
    if (allocation.has_network_status()) {
        *told.mutable_network_status() = allocation.network_status();
    }
    if (has_offer() && offer_.front().told_epoch) {
        *told.mutable_service_report() = offer_.front().told;
    }
    return told;
}

AllocationSummary AllocationRunner::summary() const {
    AllocationSummary told{assignment_.id(),    assignment_.name(), client_status_,
                           client_description_, stopping_,          {}};
    for (const auto& [name, task] : tasks_) {
        told.tasks.push_back({name, task.copy_state(), task.attempt(), task.process_expected()});
    }
    return told;
}

}  // namespace drover::client
