#include "engine/client/services/rolling_restart.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/pairs.hpp"

namespace drover::client {

RollingRestart::RollingRestart(const schema::RollingRestartRecord& record)
    : request_id_{record.wish()},
      last_request_id_{record.wish()},
      has_begun_{record.has_begun()},
      is_for_templates_{record.is_for_templates()},
      job_restart_{record.job_restart()},
      phase_{record.job_restart_phase()} {
    for (const auto& task : record.tasks()) {
        outdated_[task.key()] = static_cast<std::uint64_t>(task.value());
    }
}

schema::RollingRestartRecord RollingRestart::record() const {
    schema::RollingRestartRecord record;
    record.set_wish(request_id_);
    record.set_has_begun(has_begun_);
    record.set_is_for_templates(is_for_templates_);
    record.set_job_restart(job_restart_);
    record.set_job_restart_phase(phase_);
    for (const auto& [name, attempt] : outdated_)
        schema::add_pair(*record.mutable_tasks(), name, static_cast<std::int64_t>(attempt));
    return record;
}

// The ID of a slot request is its wall-clock time, which orders it in the servers' queue.
void RollingRestart::renew_request(WallTime wall) {
    const auto now = static_cast<std::uint64_t>(std::max<std::int64_t>(wall.value(), 0));
    request_id_ = last_request_id_ = std::max(last_request_id_ + 1, now);
}

bool RollingRestart::add(const TaskKey& key, WallTime wall) {
    if (request_id_ == 0) renew_request(wall);
    return std::exchange(outdated_[key.task], key.attempt) != key.attempt;
}

bool RollingRestart::set_job_restart(std::uint64_t index, WallTime wall) {
    if (index == 0) {
        if (phase_ == Record::COMPLETED) return false;
        if (has_begun_ && !is_for_templates_) release_slot(wall);
        phase_ = Record::COMPLETED;
        return true;
    }
    if (std::exchange(job_restart_, index) == index) return false;
    phase_ = Record::WAITING;
    if (request_id_ == 0) renew_request(wall);
    return true;
}

void RollingRestart::release_slot(WallTime wall) {
    health_.reset();
    has_begun_ = is_overdue_ = is_for_templates_ = false;
    if (phase_ == Record::RESTARTING) phase_ = Record::COMPLETED;
    renew_request(wall);
}

RollingRestart::Step RollingRestart::advance(std::uint64_t granted,
                                             const std::vector<TaskFacts>& tasks,
                                             const std::string& complaint, const HealthRules& rules,
                                             const Turn& turn) {
    Step step;
    // A task that has restarted in the meantime has already read the new files.
    step.has_changed = 0 != std::erase_if(outdated_, [&](const auto& one) {
                           const auto task = std::ranges::find(tasks, one.first, &TaskFacts::name);
                           return task == tasks.end() || task->attempt != one.second ||
                                  task->situation != Situation::running;
                       });
    if (has_begun_) judge(tasks, complaint, rules, turn, step);
    // A template change during a restart waits for a new slot. The exception is an allocation that
    // has missed its health deadline, because the change may fix it.
    const bool is_due = !outdated_.empty() || phase_ == Record::WAITING;
    if (granted == request_id_ && is_due && (!has_begun_ || is_overdue_)) {
        step.is_job_restart = phase_ == Record::WAITING;
        if (step.is_job_restart) phase_ = Record::RESTARTING;
        is_for_templates_ = !step.is_job_restart;
        for (const TaskFacts& task : tasks) {
            if (step.is_job_restart || outdated_.contains(task.name))
                step.restarts.push_back(task.name);
        }
        outdated_.clear();
        has_begun_ = step.has_changed = true;
        is_overdue_ = false;
        health_.emplace(rules, turn.now);
    }
    if (!has_begun_ && !is_due) request_id_ = 0;
    return step;
}

// An allocation that misses its health deadline keeps its slot, and is watched without a deadline.
void RollingRestart::judge(const std::vector<TaskFacts>& tasks, const std::string& complaint,
                           const HealthRules& rules, const Turn& turn, Step& step) {
    if (!health_) health_.emplace(rules, turn.now);
    const auto verdict = health_->judge(tasks, turn.now, complaint);
    if (!verdict) return;
    if (!verdict->healthy) {
        if (!std::exchange(is_overdue_, true)) step.unhealthy = verdict->reason;
        health_->lift_deadline();
        return;
    }
    step.has_changed = true;
    release_slot(turn.wall);
}

std::optional<Instant> RollingRestart::deadline() const {
    if (!health_ || health_->deadline() == Instant::max()) return std::nullopt;
    return health_->deadline();
}

}  // namespace drover::client
