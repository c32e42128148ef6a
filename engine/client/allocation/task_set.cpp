#include "engine/client/allocation/task_set.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {

TaskSet::TaskSet(const Assignment& assignment, Turn& turn) {
    for (const std::string& name : assignment.task_names())
        tasks_.emplace(name, TaskRunner{assignment, name, turn});
}

TaskSet::TaskSet(const Assignment& assignment, const records::StoredAllocation& stored,
                 Instant now) {
    for (const std::string& name : assignment.task_names()) {
        const auto found = stored.tasks.find(name);
        const auto record =
            found == stored.tasks.end() ? schema::ClientTaskRecord{} : found->second;
        tasks_.emplace(name, TaskRunner{assignment, name, record, now});
    }
    if (is_restarting_all()) lifecycle_.reset();
}

// Only a restart of all tasks revives a prestart task while a main task still runs.
bool TaskSet::is_restarting_all() const {
    bool has_prestart = false, has_main = false;
    for (const auto& [name, task] : tasks_) {
        const TaskFacts facts = task.facts();
        const bool runs = facts.situation == Situation::running;
        if (task.will_keep_running()) return false;
        has_prestart = has_prestart || (facts.kind == TaskKind::prestart && is_live(facts));
        has_main = has_main || (facts.kind == TaskKind::main && runs);
    }
    return has_prestart && has_main;
}

TaskRunner* TaskSet::find(const std::string& name) {
    const auto found = tasks_.find(name);
    return found == tasks_.end() ? nullptr : &found->second;
}

bool TaskSet::has_ended(const std::string& task) const {
    const auto found = tasks_.find(task);
    return found == tasks_.end() || status_of(found->second.state()) == schema::TaskStatus::dead;
}

std::int64_t TaskSet::finished_at() const {
    std::int64_t latest = 0;
    for (const auto& [name, task] : tasks_) latest = std::max(latest, task.state().finished_at());
    return latest;
}

std::vector<TaskFacts> TaskSet::facts() const {
    std::vector<TaskFacts> all;
    for (const auto& [name, task] : tasks_) all.push_back(task.facts());
    return all;
}

std::vector<TaskFacts> TaskSet::facts_for_health() const {
    std::vector<TaskFacts> all = facts();
    for (TaskFacts& task : all) {
        if (task.situation == Situation::running && !tasks_.at(task.name).serves())
            task.situation = Situation::pending;
    }
    return all;
}

void TaskSet::note_progress(const std::string& task, const std::string& type,
                            const std::string& text, Turn& turn) {
    for (auto& [name, one] : tasks_) {
        if ((task.empty() || name == task) && !one.is_dead())
            one.note(events::progress({{}, text, type}), turn);
    }
}

void TaskSet::note_all(const schema::TaskEvent& event, Turn& turn) {
    for (auto& [name, task] : tasks_) task.note(event, turn);
}

void TaskSet::fail_setup(const std::string& reason, const Assignment& assignment, Turn& turn) {
    for (auto& [name, task] : tasks_) task.fail_setup(reason, assignment, turn);
}

void TaskSet::restart_all(Turn& turn) {
    for (auto& [name, task] : tasks_) {
        task.revive(turn);
        task.restart(turn);
    }
    lifecycle_.reset();
}

void TaskSet::continue_restarts(const Assignment& assignment, Turn& turn) {
    KillStage stage = KillStage::never;
    for (const auto& [name, task] : tasks_) stage = std::min(stage, task.restart_stage());
    for (auto& [name, task] : tasks_) task.continue_restart(stage, assignment, turn);
}

void TaskSet::advance_lifecycle(bool is_killing) {
    if (!lifecycle_) {
        const auto waits_for = [&](auto is_busy) {
            return !is_killing && std::ranges::any_of(tasks_, is_busy, &Tasks::value_type::second);
        };
        if (waits_for(&TaskRunner::process_expected)) return;
        // A task whose start is being stored has been admitted already, in the old order.
        if (waits_for([](const auto& task) { return !task.is_dead() && task.awaits_disk(); })) {
            SOMETIMES("client.restart_of_all_awaits_stored_start");
            return;
        }
        SOMETIMES("client.all_tasks_restart");
        lifecycle_.emplace();
    }
    // The stored state still says "running" after a reboot, so the driver must find the task first.
    std::vector<TaskFacts> all = facts();
    for (TaskFacts& task : all) {
        if (tasks_.at(task.name).is_recovering()) task.situation = Situation::pending;
    }
    lifecycle_->advance(all);
}

}  // namespace drover::client
