// Handles restart, signal, pause and exec requests for the tasks of this node. The engine decides
// what happens, and the drivers carry it out.
#include <optional>
#include <utility>

#include "agent/client/client_host.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/templates/change_script.hpp"

namespace drover::agent {
namespace {

client::HoursAsked::Wish override_for(TaskRequest::ScheduleOverride hours) {
    using Wish = client::HoursAsked::Wish;
    if (hours == TaskRequest::ScheduleOverride::pause) return Wish::pause;
    return hours == TaskRequest::ScheduleOverride::run ? Wish::run : Wish::follow_schedule;
}

}  // namespace

client::AskId ClientHost::register_request(OnDone on_done) {
    const std::lock_guard lock{asked_mutex_};
    const client::AskId ask{++asks_};
    asked_.emplace(ask, std::move(on_done));
    return ask;
}

void ClientHost::execute(const TaskRequest& request, OnDone on_done) {
    const client::AskId ask = register_request(std::move(on_done));
    if (request.kind == TaskRequest::Kind::collect_node) {
        engine_->deliver(client::GarbageAsked{ask});
    } else if (request.kind == TaskRequest::Kind::abandon_cluster) {
        engine_->deliver(client::AbandonClusterAsked{ask});
    } else if (request.kind == TaskRequest::Kind::collect_allocation) {
        engine_->deliver(client::GarbageAsked{ask, request.allocation});
    } else if (request.kind == TaskRequest::Kind::change_hours) {
        engine_->deliver(
            client::HoursAsked{ask, request.allocation, request.task, override_for(request.hours)});
    } else if (request.kind == TaskRequest::Kind::restart) {
        engine_->deliver(
            client::RestartAsked{ask, request.allocation, request.task, request.all_tasks});
    } else {
        engine_->deliver(
            client::SignalAsked{ask, request.allocation, request.task, request.signal});
    }
}

void ClientHost::tell_hours(const TaskRequest& request, OnScheduleState on_hours) {
    hours_.ask(request.allocation, request.task, std::move(on_hours));
    engine_->deliver(client::TimePassed{});  // triggers an engine step, which answers
}

void ClientHost::run_scripts(const client::RunScripts& effect) {
    work_.deliver(ElasticPool::Lane::starts, "scripts of " + effect.key.task, [this, effect] {
        drivers::Driver* const driver = drivers_.find(effect.handle.driver);
        if (driver == nullptr) return;
        for (const client::ScriptPtr& script : effect.scripts) {
            const auto done =
                run_in_task(*driver, {effect.handle.driver, effect.handle.opaque}, *script);
            engine_->deliver(
                client::ScriptEnded{effect.key, script, done ? "" : done.error().message});
        }
    });
}

void ClientHost::answer(client::AskId ask, std::optional<Error> error) {
    OnDone on_done;
    {
        const std::lock_guard lock{asked_mutex_};
        const auto found = asked_.extract(ask);
        if (found.empty()) return;
        on_done = std::move(found.mapped());
    }
    on_done(std::move(error));
}

HasEnded ClientHost::watch_end(const Uuid& allocation, const std::string& task,
                               std::function<void()> on_end) {
    auto answer = ends_.watch(allocation, task, std::move(on_end));
    engine_->deliver(client::TimePassed{});  // the task may have ended already
    return answer;
}

Result<drivers::TaskHandle> ClientHost::running_task(const Uuid& allocation,
                                                     const std::string& task) {
    const std::lock_guard lock{running_mutex_};
    // The keys are sorted by attempt, so the task's last key belongs to its latest start.
    auto after = running_.upper_bound({allocation, task, UINT64_MAX});
    if (after != running_.begin()) {
        const auto& [key, handle] = *std::prev(after);
        if (key.allocation == allocation && key.task == task) return handle;
    }
    return fail(Errc::not_found, "task \"" + task + "\" is not running");
}

drivers::MainProcesses ClientHost::main_processes(const Uuid& allocation) {
    std::map<std::string, drivers::TaskHandle> handles;
    {
        const std::lock_guard lock{running_mutex_};
        for (auto at = running_.lower_bound({allocation, "", 0});
             at != running_.end() && at->first.allocation == allocation; ++at) {
            handles[at->first.task] = at->second;
        }
    }
    drivers::MainProcesses main;
    for (const auto& [task, handle] : handles) {
        drivers::Driver* const driver = drivers_.find(handle.driver);
        if (driver == nullptr) continue;
        const auto status = driver->inspect(handle);
        if (status && status->state == drivers::TaskStatus::State::running && status->pid > 0)
            main[static_cast<pid_t>(status->pid)] = task;
    }
    return main;
}

std::unique_ptr<ExecStream> ClientHost::run(ExecRequest request, CommandReceiver receiver) {
    return commands_->run(
        [this, request = std::move(request)](
            drivers::ExecReceiver output) -> Result<std::unique_ptr<drivers::ExecSession>> {
            if (config_.client.disable_remote_exec)
                return fail(Errc::permission_denied,
                            "node " + node_name_ +
                                " does not allow exec in its tasks: disable_remote_exec is "
                                "set in its agent's client block");
            const auto task = running_task(request.allocation, request.task);
            if (!task) return tl::unexpected{task.error()};
            drivers::Driver* const driver = drivers_.find(task->driver);
            if (driver == nullptr)
                return fail(Errc::not_found, "this node no longer has the driver " + task->driver);
            return driver->exec(*task, {request.arguments, request.tty}, std::move(output));
        },
        std::move(receiver));
}

void ClientHost::signal_tasks(const client::SignalTasks& effect) {
    const std::string owner = effect.tasks.empty() ? "" : effect.tasks.front().second.driver;
    work_.deliver(ElasticPool::Lane::urgent, owner, [this, effect] {
        std::optional<Error> error;
        for (const auto& [key, handle] : effect.tasks) {
            drivers::Driver* const driver = drivers_.find(handle.driver);
            if (driver == nullptr) continue;
            const auto sent = driver->signal({handle.driver, handle.opaque}, effect.signal);
            if (!sent && !error)
                error = Error{sent.error().code, key.task + ": " + sent.error().message};
        }
        answer(effect.ask, std::move(error));
    });
}

}  // namespace drover::agent
