// See rolling_restart.hpp.
#include "engine/client/rolling_restart.hpp"

#include <algorithm>
#include <utility>

namespace drover::client {

RollingRestart::RollingRestart(const schema::RollingRestartRecord& record)
    : request_id_{record.wish()}, last_request_id_{record.wish()}, has_begun_{record.has_begun()} {
    for (const auto& task : record.tasks()) {
        outdated_[task.key()] = static_cast<std::uint64_t>(task.value());
    }
}

schema::RollingRestartRecord RollingRestart::record() const {
    schema::RollingRestartRecord record;
    record.set_wish(request_id_);
    record.set_has_begun(has_begun_);
    for (const auto& [name, attempt] : outdated_) {
        schema::IntPair& task = *record.add_tasks();
        task.set_key(name);
        task.set_value(static_cast<std::int64_t>(attempt));
    }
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
    if (granted == request_id_ && !outdated_.empty() && (!has_begun_ || is_overdue_)) {
        for (const auto& [name, attempt] : outdated_) step.restarts.push_back(name);
        outdated_.clear();
        has_begun_ = step.has_changed = true;
        is_overdue_ = false;
        health_.emplace(rules, turn.now);
    }
    if (!has_begun_ && outdated_.empty()) request_id_ = 0;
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
    health_.reset();
    has_begun_ = is_overdue_ = false;
    step.has_changed = true;
    renew_request(turn.wall);
}

std::optional<Instant> RollingRestart::deadline() const {
    if (!health_ || health_->deadline() == Instant::max()) return std::nullopt;
    return health_->deadline();
}

}  // namespace drover::client
