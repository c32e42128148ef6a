// The tasks of one allocation, sorted by name, and the order in which they may start.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/records/records.hpp"
#include "engine/client/task/task_runner.hpp"

namespace drover::client {

class TaskSet {
public:
    TaskSet(const Assignment& assignment, Turn& turn);
    TaskSet(const Assignment& assignment, const records::StoredAllocation& stored, Instant now);

    [[nodiscard]] auto begin() { return tasks_.begin(); }
    [[nodiscard]] auto end() { return tasks_.end(); }
    [[nodiscard]] auto begin() const { return tasks_.begin(); }
    [[nodiscard]] auto end() const { return tasks_.end(); }
    [[nodiscard]] TaskRunner& at(const std::string& name) { return tasks_.at(name); }
    [[nodiscard]] const TaskRunner& at(const std::string& name) const { return tasks_.at(name); }
    [[nodiscard]] TaskRunner* find(const std::string& name);

    using Predicate = bool (TaskRunner::*)() const;
    [[nodiscard]] bool any(Predicate holds) const {
        return std::ranges::any_of(tasks_, holds, &Tasks::value_type::second);
    }
    [[nodiscard]] bool all(Predicate holds) const {
        return std::ranges::all_of(tasks_, holds, &Tasks::value_type::second);
    }
    [[nodiscard]] bool all_dead() const { return all(&TaskRunner::is_dead); }
    // An unknown task counts as ended.
    [[nodiscard]] bool has_ended(const std::string& task) const;
    // Returns when the last task ended.
    [[nodiscard]] std::int64_t finished_at() const;
    [[nodiscard]] std::vector<TaskFacts> facts() const;
    // A task that is stopping or has not been found again counts as pending. Its checks do not run,
    // so nothing else would keep it from counting as healthy.
    [[nodiscard]] std::vector<TaskFacts> facts_for_health() const;

    void note_all(const schema::TaskEvent& event, Turn& turn);
    // Adds an event to the task, or to all live tasks if the name is empty.
    void note_progress(const std::string& task, const std::string& type, const std::string& text,
                       Turn& turn);
    void fail_setup(const std::string& reason, const Assignment& assignment, Turn& turn);

    // Also restarts the tasks that have ended. The lifecycle begins again once no process is left.
    void restart_all(Turn& turn);
    // Tasks that restart together end in the order of a stop.
    void continue_restarts(const Assignment& assignment, Turn& turn);
    void advance_lifecycle(bool is_killing);
    [[nodiscard]] bool admits(const TaskRunner& task) const {
        return lifecycle_ && lifecycle_->admits(task.facts().kind);
    }

private:
    using Tasks = std::map<std::string, TaskRunner>;

    [[nodiscard]] bool is_restarting_all() const;

    Tasks tasks_;
    std::optional<Lifecycle> lifecycle_ = Lifecycle{};  // empty while all tasks stop for a restart
};

}  // namespace drover::client
