#include "engine/client/allocation/shutdown.hpp"

#include <algorithm>
#include <cstdint>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"

namespace drover::client {
namespace {

KillStage kill_stage_of(const TaskFacts& task, KillOptions options) {
    if (options.is_forced) return KillStage::main;
    if (is_poststop(task)) return options.includes_poststop ? KillStage::main : KillStage::never;
    return kill_stage(task.kind, task.leader);
}

void announce_kill(const schema::TaskEvent& reason, KillOptions options, TaskSet& tasks,
                   Turn& turn) {
    for (auto& [name, task] : tasks) {
        const TaskFacts facts = task.facts();
        if (is_live(facts) && kill_stage_of(facts, options) != KillStage::never)
            task.note(reason, turn);
    }
}

// Returns the event that explains why the remaining tasks must end, if they must.
std::optional<schema::TaskEvent> reason_to_kill(const std::vector<TaskFacts>& tasks) {
    const auto works = [](const auto& task) { return is_live(task) && !is_poststop(task); };
    if (std::ranges::none_of(tasks, works)) return std::nullopt;
    const TaskFacts* failed = nullptr;
    bool leader_dead = false;
    for (const auto& task : tasks) {
        if (is_live(task) || is_poststop(task)) continue;
        if (task.failed && failed == nullptr) failed = &task;
        if (!task.failed && task.leader) leader_dead = true;
    }
    const bool only_sidecars = std::ranges::all_of(tasks, [](const auto& task) {
        return !is_live(task) || is_poststop(task) || is_sidecar(task.kind);
    });
    if (leader_dead) {
        SOMETIMES("client.leader_task_dead");
        return events::leader_dead();
    }
    if (failed != nullptr) {
        SOMETIMES("client.sibling_failed");
        return events::sibling_failed(failed->name);
    }
    if (only_sidecars) {
        SOMETIMES("client.only_sidecars_left");
        return events::main_tasks_dead();
    }
    return std::nullopt;
}

}  // namespace

void Shutdown::request(const Assignment& assignment, Instant now) {
    if (assignment.is_stop_forced()) return request_now({.is_forced = true}, now);
    const bool skips = assignment.skips_shutdown_delay();
    const Duration delay{skips ? 0 : assignment.group().shutdown_delay()};
    request_at(after(now, std::max(delay, Duration{})));
}

void Shutdown::request_now(KillOptions options, Instant now) {
    KillOptions& combined = request_at(now);
    if (options.includes_poststop) combined.includes_poststop = true;
    if (options.skips_delays) combined.skips_delays = true;
    if (options.is_forced) combined.is_forced = true;
}

KillOptions& Shutdown::request_at(Instant at) {
    if (auto* const killing = std::get_if<Killing>(&state_)) {
        killing->is_requested = true;
        return killing->options;
    }
    if (!has_begun()) state_ = Delaying{at};
    auto& delaying = std::get<Delaying>(state_);
    delaying.until = std::min(delaying.until, at);
    return delaying.options;
}

Shutdown::Killing& Shutdown::become_killing() {
    if (const auto* const delaying = std::get_if<Delaying>(&state_)) {
        state_ = Killing{.options = delaying->options, .is_requested = true};
    } else if (!has_begun()) {
        state_ = Killing{};
    }
    return std::get<Killing>(state_);
}

void Shutdown::check_deadlines(bool is_set_up, TaskSet& tasks, const Assignment& assignment,
                               Turn& turn) {
    const auto* const delaying = std::get_if<Delaying>(&state_);
    // The delay lets requests finish, so it is over when no process is left to answer them.
    if (delaying != nullptr && !is_held_ &&
        (turn.now >= delaying->until || !tasks.any(&TaskRunner::process_expected))) {
        Killing& killing = become_killing();
        if (!is_set_up) killing.options.includes_poststop = true;  // there is nothing to clean up
    }
    if (const auto end = run_deadline(tasks, assignment); end && turn.now >= *end) {
        SOMETIMES("client.run_limit_exceeded");
        Killing& killing = become_killing();
        killing.ran_too_long = true;
        killing.options.includes_poststop = true;
        const Duration limit{assignment.group().max_run_duration()};
        announce_kill(events::ran_too_long(limit), killing.options, tasks, turn);
    }
}

void Shutdown::advance(const std::vector<TaskFacts>& facts, TaskSet& tasks,
                       const Assignment& assignment, Turn& turn) {
    if (!is_killing()) {
        const auto reason = reason_to_kill(facts);
        if (!reason) return;
        announce_kill(*reason, become_killing().options, tasks, turn);
    }
    const KillOptions options = std::get<Killing>(state_).options;
    const bool skips = options.skips_delays || assignment.skips_shutdown_delay();
    const ShutdownDelay delay = options.is_forced ? ShutdownDelay::force
                                : skips           ? ShutdownDelay::skip
                                                  : ShutdownDelay::wait;
    KillStage stage = KillStage::never;
    for (const TaskFacts& task : facts) {
        if (is_live(task)) stage = std::min(stage, kill_stage_of(task, options));
    }
    if (stage == KillStage::never) return;
    for (const TaskFacts& task : facts) {
        if (kill_stage_of(task, options) <= stage)
            tasks.at(task.name).kill(delay, assignment, turn);
    }
}

// max_run_duration is elapsed time since the first start of a task, so waits do not count.
std::optional<Instant> Shutdown::run_deadline(const TaskSet& tasks,
                                              const Assignment& assignment) const {
    std::optional<Instant> began;
    for (const auto& [name, task] : tasks) began = earlier(began, task.first_start());
    if (!began || ran_too_long() || tasks.all_dead()) return std::nullopt;
    const Duration limit{assignment.group().max_run_duration()};
    return limit > Duration{} ? std::optional{after(*began, limit)} : std::nullopt;
}

std::optional<Instant> Shutdown::deadline(const TaskSet& tasks,
                                          const Assignment& assignment) const {
    const std::optional<Instant> end = run_deadline(tasks, assignment);
    const auto* const delaying = std::get_if<Delaying>(&state_);
    return delaying != nullptr && !is_held_ ? earlier(end, delaying->until) : end;
}

bool Shutdown::is_requested() const {
    const auto* const killing = std::get_if<Killing>(&state_);
    return killing != nullptr ? killing->is_requested : has_begun();
}

bool Shutdown::ran_too_long() const {
    const auto* const killing = std::get_if<Killing>(&state_);
    return killing != nullptr && killing->ran_too_long;
}

}  // namespace drover::client
