#include "engine/client/allocation/allocation_requests.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {
namespace {

// Returns null if `task` is empty, which means all tasks.
Result<TaskRunner*> find_task(AllocationRunner& runner, const std::string& task) {
    if (task.empty()) return nullptr;
    if (TaskRunner* const found = runner.tasks().find(task)) return found;
    std::string names;
    for (const auto& [name, other] : runner.tasks()) names += (names.empty() ? "" : ", ") + name;
    return fail(Errc::not_found,
                "the allocation has no task \"" + task + "\"; its tasks are: " + names);
}

Result<TaskRunner*> find_running(AllocationRunner& runner, const std::string& task) {
    if (runner.shutdown().has_begun() || runner.tasks().all_dead()) {
        return fail(Errc::conflict, "allocation " + runner.assignment().id().text() +
                                        " is not running: it has ended, or is being stopped");
    }
    return find_task(runner, task);
}

Result<void> restart_tasks(AllocationRunner& runner, const RestartAsked& request, Turn& turn) {
    const auto named = find_running(runner, request.task);
    if (!named && named.error().code == Errc::conflict)  // programs match Nomad's words
        return fail(Errc::conflict,
                    "restart of an alloc that should not run: " + named.error().message);
    if (!named) return tl::unexpected{named.error()};
    if (*named != nullptr) {
        if ((*named)->restart(turn)) return {};
        return fail(Errc::conflict, "task \"" + request.task +
                                        "\" is not running; a restart of all tasks (-all-tasks) "
                                        "also starts those that have ended");
    }
    if (request.all_tasks && runner.client_status() == stored_text(schema::ClientStatus::failed)) {
        return fail(Errc::conflict, "allocation " + runner.assignment().id().text() +
                                        " has failed for good; `alloc stop` replaces it");
    }
    if (request.all_tasks) {
        runner.tasks().restart_all(turn);
        return {};
    }
    bool any = false;
    for (auto& [name, task] : runner.tasks()) {
        if (task.restart(turn)) any = true;
    }
    if (any) return {};
    return fail(Errc::conflict, "no task of the allocation is running");
}

Result<void> override_schedule(AllocationRunner& runner, const HoursAsked& request, Turn& turn) {
    const auto named = find_running(runner, request.task);
    if (!named) return tl::unexpected{named.error()};
    if (request.wish == HoursAsked::Wish::pause &&
        std::ranges::none_of(runner.tasks().facts(), has_work)) {
        SOMETIMES("client.pause_of_poststop_refused");
        return fail(Errc::conflict, "allocation " + runner.assignment().id().text() +
                                        " has only poststop tasks left, which cannot be paused; "
                                        "`alloc stop -force` ends them");
    }
    bool any = false;
    for (auto& [name, task] : runner.tasks()) {
        if (*named != nullptr && *named != &task) continue;
        any = task.change_hours(request.wish, runner.assignment(), turn) || any;
    }
    if (any) return {};
    return fail(Errc::conflict, "task \"" + request.task + "\" has ended");
}

Result<SignalTasks> signal_tasks(AllocationRunner& runner, const SignalAsked& request, Turn& turn) {
    // A signal is the operator's way to end a stop that takes too long.
    const auto named = runner.tasks().all_dead() ? find_running(runner, request.task)
                                                 : find_task(runner, request.task);
    if (!named) return tl::unexpected{named.error()};
    SignalTasks effect{request.ask, request.signal, {}};
    for (auto& [name, task] : runner.tasks()) {
        if ((*named != nullptr && *named != &task) || !task.is_running()) continue;
        task.note(events::signaling(request.signal), turn);
        effect.tasks.push_back(task.process());
    }
    if (!effect.tasks.empty()) return effect;
    return fail(Errc::conflict, request.task.empty()
                                    ? "no task of the allocation is running"
                                    : "task \"" + request.task + "\" is not running");
}

tl::unexpected<Error> not_here(const Uuid& allocation) {
    return fail(Errc::not_found, "this node does not run allocation " + allocation.text());
}

void answer_request(AskId ask, const Result<void>& done, Turn& turn) {
    turn.ask(Answer{ask, done ? std::optional<Error>{} : done.error()});
}

}  // namespace

void serve_request(const RestartAsked& request, AllocationRunner* runner, Turn& turn) {
    if (runner == nullptr) return answer_request(request.ask, not_here(request.allocation), turn);
    answer_request(request.ask, restart_tasks(*runner, request, turn), turn);
}

void serve_request(const HoursAsked& request, AllocationRunner* runner, Turn& turn) {
    if (runner == nullptr) return answer_request(request.ask, not_here(request.allocation), turn);
    answer_request(request.ask, override_schedule(*runner, request, turn), turn);
}

void serve_request(const SignalAsked& request, AllocationRunner* runner, Turn& turn) {
    if (runner == nullptr) return answer_request(request.ask, not_here(request.allocation), turn);
    auto effect = signal_tasks(*runner, request, turn);
    if (!effect) return turn.ask(Answer{request.ask, effect.error()});
    turn.ask(std::move(*effect));
}

}  // namespace drover::client
