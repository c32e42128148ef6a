#include "agent/client/task_schedule.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/client.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {
namespace {

Result<std::string> find_schedule_state(const std::vector<client::AllocationSummary>& all,
                                        const Uuid& id, const std::string& name) {
    const auto allocation = std::ranges::find(all, id, &client::AllocationSummary::id);
    if (allocation == all.end())
        return fail(Errc::not_found, "this node no longer holds the allocation " + id.text());
    const auto& tasks = allocation->tasks;
    const auto task = name.empty() && tasks.size() == 1
                          ? tasks.begin()
                          : std::ranges::find(tasks, name, &client::TaskSummary::name);
    if (task != tasks.end()) return task->state ? task->state->paused() : std::string{};
    std::string names;
    for (const auto& one : tasks) names += (names.empty() ? "" : ", ") + one.name;
    if (name.empty())
        return fail(Errc::invalid_argument, "task must be set to one of the tasks: " + names);
    return fail(Errc::not_found,
                "the allocation has no task \"" + name + "\"; its tasks are: " + names);
}

}  // namespace

void TaskScheduleQueries::ask(const Uuid& allocation, const std::string& task,
                              OnScheduleState on_hours) {
    const std::lock_guard lock{mutex_};
    pending_.push_back({allocation, task, std::move(on_hours)});
}

void TaskScheduleQueries::answer(const client::Client& engine) {
    std::vector<PendingQuery> pending;
    {
        const std::lock_guard lock{mutex_};
        if (pending_.empty()) return;
        pending.swap(pending_);
    }
    const auto all = engine.allocations();
    for (const auto& one : pending)
        one.on_hours(find_schedule_state(all, one.allocation, one.task));
}

}  // namespace drover::agent
