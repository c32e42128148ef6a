// Handles operator requests for a running allocation: restart, signal, and task schedule overrides.
#include <utility>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/task/task_events.hpp"

namespace drover::client {

// Returns null if `task` is empty, which means all tasks.
Result<TaskRunner*> AllocationRunner::find_running(const std::string& task) {
    if (stopping_ || killing_ || all_tasks_dead()) {
        return fail(Errc::conflict, "allocation " + assignment_.id().text() +
                                        " is not running: it has ended, or is being stopped");
    }
    return find_task(task);
}

Result<TaskRunner*> AllocationRunner::find_task(const std::string& task) {
    if (task.empty()) return nullptr;
    const auto found = tasks_.find(task);
    if (found != tasks_.end()) return &found->second;
    std::string names;
    for (const auto& [name, other] : tasks_) names += (names.empty() ? "" : ", ") + name;
    return fail(Errc::not_found,
                "the allocation has no task \"" + task + "\"; its tasks are: " + names);
}

Result<void> AllocationRunner::restart(const RestartAsked& request, Turn& turn) {
    const auto named = find_running(request.task);
    if (!named) return tl::unexpected{named.error()};
    if (*named != nullptr) {
        if ((*named)->restart(assignment_, turn)) return {};
        return fail(Errc::conflict, "task \"" + request.task +
                                        "\" is not running; a restart of all tasks (-all-tasks) "
                                        "also starts those that have ended");
    }
    if (request.all_tasks && client_status_ == "failed") {
        return fail(Errc::conflict, "allocation " + assignment_.id().text() +
                                        " has failed for good; `alloc stop` replaces it");
    }
    bool any = request.all_tasks;
    for (auto& [name, task] : tasks_) {
        if (request.all_tasks) task.revive(turn);
        if (task.restart(assignment_, turn)) any = true;
    }
    restarting_all_ = restarting_all_ || request.all_tasks;
    if (any) return {};
    return fail(Errc::conflict, "no task of the allocation is running");
}

Result<void> AllocationRunner::change_hours(const HoursAsked& request, Turn& turn) {
    const auto named = find_running(request.task);
    if (!named) return tl::unexpected{named.error()};
    bool any = false;
    for (auto& [name, task] : tasks_) {
        if (*named != nullptr && *named != &task) continue;
        any = task.change_hours(request.wish, assignment_, turn) || any;
    }
    if (any) return {};
    return fail(Errc::conflict, "task \"" + request.task + "\" has ended");
}

Result<SignalTasks> AllocationRunner::signal(const SignalAsked& request, Turn& turn) {
    // A signal is the operator's way to end a stop that takes too long.
    const auto named = all_tasks_dead() ? find_running(request.task) : find_task(request.task);
    if (!named) return tl::unexpected{named.error()};
    SignalTasks effect{request.ask, request.signal, {}};
    for (auto& [name, task] : tasks_) {
        if ((*named != nullptr && *named != &task) || !task.is_running()) continue;
        task.note(events::signaling(request.signal), turn);
        effect.tasks.push_back(task.process());
    }
    if (!effect.tasks.empty()) return effect;
    return fail(Errc::conflict, request.task.empty()
                                    ? "no task of the allocation is running"
                                    : "task \"" + request.task + "\" is not running");
}

}  // namespace drover::client
