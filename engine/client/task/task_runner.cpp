#include "engine/client/task/task_runner.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/task/environment.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/client/task/task_schedule.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::client {
namespace {

using Record = schema::ClientTaskRecord;

constexpr StateWriteId announced_by_an_earlier_life{0};  // durable, and not by a write of ours
// Environments that wait for a driver take no more than this, and one beyond it. Ordinary ones
// never come near; those of a job with a megabyte of meta would fill the memory together.
constexpr std::size_t starting_bytes_max = std::size_t{64} << 20;

const schema::RestartPolicy& restart_policy_of(const Assignment& assignment,
                                               const schema::Task& task) {
    return task.has_restart_policy() ? task.restart_policy() : assignment.group().restart_policy();
}

RestartRules rules_of(const Assignment& assignment, const schema::Task& task, TaskKind kind) {
    const auto& policy = restart_policy_of(assignment, task);
    RestartRules rules;
    rules.attempts = static_cast<std::uint64_t>(std::max(policy.attempts(), 0));
    rules.interval = Duration{std::max<std::int64_t>(policy.interval(), 0)};
    rules.delay = Duration{std::max<std::int64_t>(policy.delay(), 0)};
    rules.mode = policy.mode() == "delay" ? OnExhausted::delay : OnExhausted::fail;
    const bool lasting_main = kind == TaskKind::main && !assignment.runs_to_completion();
    rules.on_success = lasting_main || is_sidecar(kind);
    return rules;
}

bool succeeded(const ExitStatus& status) {
    return status.exit_code == 0 && status.signal == 0 && !status.out_of_memory &&
           status.error.empty();
}

}  // namespace

TaskRunner::TaskRunner(const Assignment& assignment, std::string name, Turn& turn)
    : allocation_{assignment.id()},
      name_{std::move(name)},
      driver_{assignment.task(name_)->driver()},
      kind_{kind_of(*assignment.task(name_))},
      leader_{assignment.task(name_)->leader()},
      restarts_{turn.now},
      has_hours_{assignment.task(name_)->has_schedule()},
      phase_{Waiting{}} {
    edit().set_task(name_);
    edit().set_state("pending");
    events::append(edit(), events::received(), turn.wall, turn.config.task_events_max);
    save(Record::IDLE, turn);
}

TaskRunner::TaskRunner(const Assignment& assignment, std::string name, const Record& record,
                       Instant now)
    : allocation_{assignment.id()},
      name_{std::move(name)},
      driver_{assignment.task(name_)->driver()},
      kind_{kind_of(*assignment.task(name_))},
      leader_{assignment.task(name_)->leader()},
      attempt_{record.attempt()},
      state_{record.state()},
      stage_{record.stage()},
      restarts_{now},
      has_hours_{assignment.task(name_)->has_schedule() || !record.state().paused().empty()},
      paused_{keeps_from_running(record.state().paused())},
      phase_{Waiting{}} {
    edit().set_task(name_);
    if (state().state().empty()) edit().set_state("pending");
    if (!record.driver().empty()) {
        handle_ = TaskHandle{record.driver(), record.handle()};
        handle_attempt_ = record.handle_attempt();
    }
    if (record.has_network()) network_ = std::make_shared<schema::DriverNetwork>(record.network());
    // The monotonic clock outlives the agent. A reboot resets it, which can only shorten the time
    // that has passed since the start.
    if (record.has_first_start_ns())
        first_start_ = std::min(now, Instant{Duration{record.first_start_ns()}});
    const events::PendingRestart restart = events::pending_restart(state());
    restart_asked_ = stage_ == Record::STARTED ? restart == events::PendingRestart::requested
                                               : record.restarts_once_started();
    is_unhealthy_ = stage_ == Record::STARTED && restart == events::PendingRestart::unhealthy;
    const schema::TaskEvent* const failure = events::pending_failure(state());
    setup_failed_ = stage_ == Record::STARTED && failure != nullptr;
    if (setup_failed_ && !events::is_servers_unreachable(*failure)) kill_ = ShutdownDelay::skip;
    if (record.is_adopted()) adopted_attempt_ = attempt_;
    restore_changes(record, now);
    if (stage_ == Record::ENDED) phase_ = Dead{StateWriteId{0}, false};
}

TaskFacts TaskRunner::facts() const {
    Situation situation = Situation::pending;
    if (state().state() == "running") situation = Situation::running;
    if (is<Dead>()) situation = Situation::dead;
    const bool paused = paused_ && situation == Situation::pending;
    return {name_, kind_, leader_, situation, state().failed(), attempt_, paused};
}

bool TaskRunner::will_keep_running() const {
    return (stage_ == Record::ANNOUNCED || stage_ == Record::STARTED) && !restart_asked_;
}

bool TaskRunner::process_expected() const {
    return is<Starting>() || is<Recovering>() || is<Running>() || is<DelayingStop>() ||
           is<Stopping>();
}

bool TaskRunner::may_have_process() const {
    const auto* announcing = std::get_if<Announcing>(&phase_);
    return process_expected() ||
           (announcing != nullptr && announcing->write == announced_by_an_earlier_life);
}

bool TaskRunner::awaits_disk() const { return is<Announcing>() || (is<Dead>() && !finished()); }

bool TaskRunner::finished() const {
    const auto* dead = std::get_if<Dead>(&phase_);
    return dead != nullptr && dead->is_durable && !handle_ && !identities_.is_fetching();
}

void TaskRunner::recover(const Assignment& assignment, Turn& turn) {
    // Releases before 0.5.0 stored only the wall time of the latest start.
    if (!first_start_ && assignment.runs_to_completion() && state().started_at() > 0)
        first_start_ = turn.now - std::max(turn.wall - WallTime{state().started_at()}, Duration{});
    if (stage_ == Record::STARTED && handle_) {
        if (assignment.group().max_run_duration() > 0) SOMETIMES("client.run_limit_resumed");
        phase_ = Recovering{};
        RecoverTask asked{key(), *handle_, assignment.task(name_)};
        // Templates are kept up to date with what they saw: `env` is then the whole environment.
        if (!asked.task->templates().empty()) {
            const auto environment = task_environment(turn.config, assignment, name_);
            auto task = std::make_shared<schema::Task>(*asked.task);
            environment.interpolation.apply(*task);
            task->clear_env();
            schema::add_pairs(*task->mutable_env(), environment.variables);
            asked.task = std::move(task);
        }
        if (turn.config.runs_setup_steps) identities_.begin(key(), *asked.task);
        turn.ask(std::move(asked));
    } else if (stage_ == Record::ANNOUNCED) {
        SOMETIMES("client.start_uncertain_after_restart");
        // Whether it was started nobody knows. Asking for the same attempt again attaches to it
        // if it was; the announcement is on disk already.
        phase_ = Announcing{announced_by_an_earlier_life};
    } else if (const auto due = events::restart_time(state()); due && is_adopted()) {
        const Duration whole{state().events().rbegin()->start_delay()};
        phase_ = BackingOff{after(turn.now, std::max(std::min(*due - turn.wall, whole), {}))};
    }
}

void TaskRunner::servers_reached(const Assignment& assignment, Turn& turn) {
    const auto* lost = std::get_if<Lost>(&phase_);
    if (lost == nullptr) return;
    ExitStatus status;
    status.error = "the task was lost while its agent was away: " + lost->reason;
    finish_attempt(status, assignment, turn);
}

void TaskRunner::announce(const Assignment& assignment, Turn& turn) {
    if (turn.journal.failure()) {
        SOMETIMES("client.start_refused_by_full_disk");
        fail_setup("the agent cannot store its state and starts no task until it can: " +
                       *turn.journal.failure(),
                   assignment, turn);
        return;
    }
    ++attempt_;
    phase_ = Announcing{save(Record::ANNOUNCED, turn)};
}

void TaskRunner::start(const Assignment& assignment, Turn& turn) {
    const auto environment = task_environment(turn.config, assignment, name_);
    auto task = std::make_shared<schema::Task>(*assignment.task(name_));
    environment.interpolation.apply(*task);
    if (environment.interpolation.is_exhausted()) {
        phase_ = Starting{std::nullopt, 0};
        return on(TaskStartFailed{key(), Interpolation::exhausted_text, false}, assignment, turn);
    }
    std::optional<std::string> payload;
    if (task->has_dispatch_payload()) {
        const schema::Job job = assignment.job()->head();
        if (job.dispatched() || !job.payload().empty()) payload = job.payload();
    }
    const std::size_t bytes = task->ByteSizeLong() + memory_in_host(environment);
    turn.starting_bytes += bytes;
    phase_ = Starting{std::nullopt, bytes};
    const bool keeps_templates =
        state().started_at() != 0 && !restart_policy_of(assignment, *task).render_templates();
    StartTask effect{key(),
                     assignment.allocation(),
                     assignment.job(),
                     std::move(task),
                     {environment.variables.begin(), environment.variables.end()},
                     std::move(payload),
                     keeps_templates};
    if (turn.config.runs_setup_steps) {
        identities_.begin(key(), *effect.task);
        std::get<Starting>(phase_).setup.emplace(std::move(effect), assignment.group());
        continue_setup(assignment, turn);
    } else {
        turn.ask(std::move(effect));
    }
    if (kill_) turn.ask(StopTask{key(), {}, {}, {}});
}

void TaskRunner::on(const TaskStarted& news, const Assignment& assignment, Turn& turn) {
    auto* starting = std::get_if<Starting>(&phase_);
    if (starting == nullptr || !is_latest(news.key)) return;
    turn.starting_bytes -= starting->environment_bytes;
    const auto early_exit = std::move(starting->early_exit);
    handle_ = news.handle;
    handle_attempt_ = attempt_;
    network_ = news.network;
    variables_ = news.variables;
    is_leaving_ = false;
    phase_ = Running{};
    edit().set_state("running");
    edit().set_started_at(turn.wall.value());
    if (!first_start_ && assignment.runs_to_completion()) first_start_ = turn.now;
    events::append(edit(), events::started(), turn.wall, turn.config.task_events_max);
    save(Record::STARTED, turn);
    if (early_exit) {
        finish_attempt(*early_exit, assignment, turn);
    } else if (kill_) {
        begin_stop(assignment, turn);
    } else if (restart_asked_) {
        SOMETIMES("client.restart_during_start");
        note(events::restart_signaled(), turn);  // a restarted agent looks for it after the start
        send_stop(assignment, turn);
    }
}

void TaskRunner::on(const TaskProgress& news, const Assignment&, Turn& turn) {
    const bool counts = news.event_type == output_gap_event ? process_expected() : is<Starting>();
    if (!counts || !is_latest(news.key)) return;
    note(events::progress(news), turn);
    auto* const starting = std::get_if<Starting>(&phase_);
    if (starting != nullptr && news.message.starts_with("Missing: ")) starting->lacks_data = true;
}

void TaskRunner::on(const TaskFilesChanged& news, Turn& turn) {
    if (is<Running>() && restart_asked_ && !news.scripts.empty())
        SOMETIMES("client.script_meets_pending_restart");
    if (!follows_files() || !is_latest(news.key)) return;  // the next start finds them as they are
    if (file_news_.empty()) {
        const Duration wait = turn.prng.between(Duration{}, std::max(news.splay, Duration{}));
        file_news_.push_back({after(turn.now, wait), false, {}, {}});
    }
    FileNews& known = file_news_.front();
    known.signals.insert(news.signals.begin(), news.signals.end());
    for (const ScriptPtr& script : news.scripts) {
        const auto is_same = [&](const ScriptPtr& other) {
            return other->SerializeAsString() == script->SerializeAsString();
        };
        if (std::ranges::none_of(known.scripts, is_same)) known.scripts.push_back(script);
    }
    if (!news.restart) save(stage_, turn);
    if (!news.restart || known.restart) return;
    known.restart = true;
    // On disk: an agent that is restarted meanwhile restarts the task as well.
    const std::string usual = news.is_of_identity ? "Identity with change_mode restart renewed"
                                                  : "Template with change_mode restart re-rendered";
    note(events::restart_signaled(news.reason.empty() ? usual : news.reason), turn);
}

void TaskRunner::follow_files(const Assignment& assignment, Turn& turn) {
    if (file_news_.empty() || !follows_files() || turn.now < file_news_.front().at) return;
    const FileNews news = std::move(file_news_.front());
    file_news_.clear();
    if (news.restart) {
        SOMETIMES("client.template_restarts_task");
        restart_asked_ = true;
        send_stop(assignment, turn);
        return;
    }
    for (const auto& signal : news.signals) {
        note(events::signaling(signal), turn);
        turn.ask(SignalTasks{AskId{}, signal, {process()}});
    }
    if (news.scripts.empty()) return;
    turn.ask(RunScripts{key(), *handle_, news.scripts});
    save(stage_, turn);
}

void TaskRunner::on(const ScriptEnded& news, const Assignment& assignment, Turn& turn) {
    if (!is<Running>() || !is_latest(news.key)) return;  // its task's end has cut it short
    const bool fails_task = !news.failure.empty() && news.script->fail_on_error();
    note(events::script_ended(news.script->command(), news.failure, fails_task), turn);
    if (!fails_task) return;
    setup_failed_ = true;
    kill(ShutdownDelay::wait, assignment, turn);
}

void TaskRunner::update(const Assignment& assignment) {
    has_hours_ = assignment.task(name_)->has_schedule() || !state().paused().empty();
}

void TaskRunner::on(const TaskStartFailed& news, const Assignment& assignment, Turn& turn) {
    const auto* starting = std::get_if<Starting>(&phase_);
    if (starting == nullptr || !is_latest(news.key)) return;
    turn.starting_bytes -= starting->environment_bytes;
    identities_.end();
    if (!news.reason.empty()) note(events::driver_failed(news.reason), turn);
    if (kill_) {
        note(events::killed(), turn);
        die(false, turn);
        return;
    }
    decide(news.recoverable ? Ending::start_failed : Ending::start_failed_for_good, assignment,
           turn);
}

void TaskRunner::on(const TaskExited& news, const Assignment& assignment, Turn& turn) {
    if (!is_latest(news.key)) return;
    if (auto* starting = std::get_if<Starting>(&phase_)) {
        if (!starting->early_exit) starting->early_exit = news.status;
        return;
    }
    if (is<Running>() || is<DelayingStop>() || is<Stopping>() || is<Recovering>()) {
        finish_attempt(news.status, assignment, turn);
    }
}

void TaskRunner::on(const TaskRecovered& news, const Assignment& assignment, Turn& turn) {
    if (!is<Recovering>() || !is_latest(news.key)) return;
    variables_ = news.variables;
    phase_ = Running{};
    if (state().state() != "running") {  // an earlier agent process did not find it
        edit().set_state("running");
        save(Record::STARTED, turn);
    }
    if (paused_) restart_asked_ = true;  // the earlier agent may have told it to stop
    if (kill_) {
        begin_stop(assignment, turn);
    } else if (restart_asked_ || is_unhealthy_) {
        resume_restart(assignment, turn);
    }
}

void TaskRunner::on(const TaskRecoveryFailed& news, Turn& turn) {
    if (!is<Recovering>() || !is_latest(news.key)) return;
    // Only a few events are kept, and repeated reboots must not push out a pending restart.
    schema::TaskEvent lost = events::restore_failed(news.reason);
    if (state().events().empty() || state().events().rbegin()->type() != lost.type())
        events::append(edit(), std::move(lost), turn.wall, turn.config.task_events_max);
    if (kill_) return die(false, turn);
    phase_ = Lost{news.reason};
    SOMETIMES("client.task_lost_with_machine");
    edit().set_state("pending");
    save(Record::STARTED, turn);
}

void TaskRunner::finish_attempt(const ExitStatus& status, const Assignment& assignment,
                                Turn& turn) {
    events::append(edit(), events::terminated(status), turn.wall, turn.config.task_events_max);
    file_news_.clear();
    identities_.end();
    const bool was_unhealthy = std::exchange(is_unhealthy_, false);
    if (kill_) {
        events::append(edit(), events::killed(), turn.wall, turn.config.task_events_max);
        die(false, turn);
        return;
    }
    if (paused_) {
        SOMETIMES("client.task_paused");
        events::append(edit(), events::restarting({}, "The task is paused"), turn.wall,
                       turn.config.task_events_max);
        edit().set_state("pending");
        restart_asked_ = false;
        phase_ = Waiting{};
        save(Record::IDLE, turn);
        return;
    }
    if (restart_asked_) {
        start_again(Duration{}, "", turn);
        return;
    }
    decide(succeeded(status) && !was_unhealthy ? Ending::succeeded : Ending::failed, assignment,
           turn);
}

void TaskRunner::decide(Ending ending, const Assignment& assignment, Turn& turn) {
    auto rules = rules_of(assignment, *assignment.task(name_), kind_);
    rules.is_last_interval = is_bounded_;
    const auto decision = restarts_.decide(rules, ending, turn.now, turn.prng);
    const std::uint32_t kept = turn.config.task_events_max;
    switch (decision.kind) {
        case RestartDecision::Kind::restart:
            start_again(decision.delay, decision.reason, turn);
            return;
        case RestartDecision::Kind::finished:
            die(false, turn);
            return;
        case RestartDecision::Kind::give_up:
            SOMETIMES("client.restarts_exhausted");
            events::append(edit(), events::not_restarting(decision.reason), turn.wall, kept);
            die(true, turn);
            return;
    }
}

void TaskRunner::start_again(Duration delay, const std::string& reason, Turn& turn) {
    events::append(edit(), events::restarting(delay, reason), turn.wall,
                   turn.config.task_events_max);
    edit().set_state("pending");
    edit().set_restarts(state().restarts() + 1);
    edit().set_last_restart(turn.wall.value());
    restart_asked_ = false;
    phase_ = BackingOff{after(turn.now, delay)};
    save(Record::IDLE, turn);
}

bool TaskRunner::restart(Turn& turn) {
    if (kill_ || is<Waiting>() || is<Lost>() || is<Dead>()) return false;
    if (restart_asked_) return true;
    if (is<BackingOff>()) {
        SOMETIMES("client.restart_during_backoff");
        phase_ = BackingOff{turn.now};
    } else {
        restart_asked_ = true;  // what is only being started is stopped once it runs
    }
    note(events::restart_signaled(), turn);
    return true;
}

void TaskRunner::revive(Turn& turn) {
    if (!is<Dead>() || kill_) return;
    edit().set_state("pending");
    edit().set_failed(false);
    SOMETIMES("client.task_revived");
    edit().set_finished_at(0);
    events::append(edit(), events::restart_signaled(), turn.wall, turn.config.task_events_max);
    phase_ = Waiting{};
    save(Record::IDLE, turn);
}

void TaskRunner::die(bool failed, Turn& turn) {
    edit().set_state("dead");
    edit().set_failed(failed || setup_failed_);
    edit().set_finished_at(turn.wall.value());
    phase_ = Dead{save(Record::ENDED, turn), false};
}

void TaskRunner::kill(ShutdownDelay delay, const Assignment& assignment, Turn& turn) {
    if (is<Dead>()) return;
    if (kill_ && delay <= *kill_) return;
    kill_ = delay;
    if (delay == ShutdownDelay::force) note(events::forced_stop(), turn);
    if (is<Running>()) {
        begin_stop(assignment, turn);
    } else if (is<DelayingStop>()) {
        if (delay == ShutdownDelay::wait) return;  // it waits for a rolling restart already
        note(events::skipping_shutdown_delay(), turn);
        send_stop(assignment, turn);
    } else if (is<Stopping>() && delay == ShutdownDelay::force) {
        phase_ = Running{};  // a new stop, whose retries do not inherit the earlier backoff
        send_stop(assignment, turn);
    } else if (is<Starting>()) {
        SOMETIMES("client.kill_during_start");
        turn.ask(StopTask{key(), {}, {}, {}});
    } else if (!may_have_process()) {
        note(events::killed(), turn);
        die(false, turn);
    }
}

void TaskRunner::begin_stop(const Assignment& assignment, Turn& turn) {
    const auto task = assignment.task(name_);
    const Duration delay{task->shutdown_delay()};
    if (delay <= Duration{}) {
        send_stop(assignment, turn);
    } else if (*kill_ != ShutdownDelay::wait) {
        SOMETIMES("client.shutdown_delay_skipped");
        note(events::skipping_shutdown_delay(), turn);
        send_stop(assignment, turn);
    } else {
        note(events::waiting_shutdown_delay(delay), turn);
        phase_ = DelayingStop{after(turn.now, delay)};
    }
}

void TaskRunner::send_stop(const Assignment& assignment, Turn& turn) {
    const auto task = assignment.task(name_);
    const Duration timeout = kill_ == ShutdownDelay::force
                                 ? Duration{}
                                 : kill_timeout_of(*task, turn.config.kill_timeout_max);
    const auto* before = std::get_if<Stopping>(&phase_);
    Duration patience = std::max(turn.config.stop_retry, Duration{std::chrono::milliseconds{100}});
    if (before != nullptr) patience = std::min(2 * before->patience, 64 * patience);
    // A pause does not end a shutdown delay, so a restarted agent needs an event that says so.
    const bool is_announced =
        paused_ && !kill_ && !is<DelayingStop>() && events::announces_pause(state());
    if (before == nullptr && !is_announced) note(events::killing(timeout), turn);
    phase_ = Stopping{after(after(turn.now, timeout), patience), patience};
    turn.ask(StopTask{key(), *handle_, task->kill_signal(), timeout});
}

void TaskRunner::fail_setup(const std::string& reason, const Assignment& assignment, Turn& turn) {
    if (is<Dead>()) return;
    events::append(edit(), events::setup_failed(reason), turn.wall, turn.config.task_events_max);
    if (!may_have_process()) return die(true, turn);
    setup_failed_ = !kill_;
    kill(ShutdownDelay::skip, assignment, turn);
}

void TaskRunner::note(schema::TaskEvent event, Turn& turn) {
    events::append(edit(), std::move(event), turn.wall, turn.config.task_events_max);
    save(stage_, turn);
}

void TaskRunner::advance(bool admitted, const Assignment& assignment, Turn& turn) {
    if (const auto* back = std::get_if<BackingOff>(&phase_)) {
        if (turn.now >= back->until) phase_ = Waiting{};
    }
    // An allocation that is ending accepts no request to resume, so the pause would last forever.
    if (admitted && kind_ == TaskKind::poststop && state().paused() == hours::force_pause)
        tell_hours("", turn);
    keep_hours(assignment, turn);
    // A pause ends a rolling restart, which would else withhold the group's services and checks.
    if (paused_ && !is_running()) is_leaving_ = false;
    if (is<Waiting>() && admitted && !kill_ && !paused_) announce(assignment, turn);
    if (const auto* announcing = std::get_if<Announcing>(&phase_)) {
        if (turn.journal.is_durable(announcing->write)) {
            // Who must wait looks again whenever a write is answered: each start ends in one. The
            // cleanup of the previous attempt would kill the new processes.
            if (destroy_attempt(turn) && turn.starting_bytes < starting_bytes_max &&
                (turn.starting_bytes == 0 || !is_forced(FaultSite::start_deferred)))
                start(assignment, turn);
        } else if (turn.journal.failure()) {
            fail_setup(
                "the agent could not store that it starts the task: " + *turn.journal.failure(),
                assignment, turn);
        }
    }
    continue_setup(assignment, turn);
    if (is_bounded_) watch_poststop_setup(assignment, turn);
    if (is_running()) identities_.renew_due(turn);
    follow_files(assignment, turn);
    if (const auto* delaying = std::get_if<DelayingStop>(&phase_)) {
        if (kill_ && turn.now >= delaying->until) send_stop(assignment, turn);
    } else if (const auto* stopping = std::get_if<Stopping>(&phase_)) {
        if (turn.now >= stopping->again_at) {
            SOMETIMES("client.stop_repeated");
            send_stop(assignment, turn);
        }
    }
    // The driver keeps how the task ended until our own record of it is on disk.
    auto* const dead = std::get_if<Dead>(&phase_);
    if (dead != nullptr && turn.journal.is_durable(dead->write)) {
        dead->is_durable = true;
        destroy_attempt(turn);
    }
}

std::optional<Instant> TaskRunner::deadline() const {
    return earlier(earlier(own_deadline(), look_at_hours_), identities_.deadline());
}

std::optional<Instant> TaskRunner::own_deadline() const {
    if (const auto* back = std::get_if<BackingOff>(&phase_)) return back->until;
    if (const auto* starting = std::get_if<Starting>(&phase_)) return starting->give_up_at;
    const auto* const delaying = std::get_if<DelayingStop>(&phase_);
    if (delaying != nullptr && (kill_ || !awaits_stage_)) return delaying->until;
    if (const auto* stopping = std::get_if<Stopping>(&phase_)) return stopping->again_at;
    if (!file_news_.empty() && follows_files()) return file_news_.front().at;
    return std::nullopt;
}

StateWriteId TaskRunner::save(Record::Stage stage, Turn& turn) {
    stage_ = stage;
    Record record;
    record.set_stage(stage);
    record.set_attempt(attempt_);
    record.set_is_adopted(is_adopted());
    if (stage == Record::ANNOUNCED) record.set_announced_driver(driver_);
    record.set_restarts_once_started(stage == Record::ANNOUNCED && restart_asked_);
    if (first_start_) record.set_first_start_ns(first_start_->time_since_epoch().count());
    if (handle_) {
        record.set_driver(handle_->driver);
        record.set_handle(handle_->opaque);
        record.set_handle_attempt(*handle_attempt_);
    }
    if (network_) *record.mutable_network() = *network_;
    store_changes(record);
    auto written = records::with_state(state(), record);
    state_.keep(written.bytes, written.part);
    return turn.journal.put(records::task_key(allocation_, name_), std::move(written.bytes));
}

}  // namespace drover::client
