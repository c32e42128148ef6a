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

client::Input input_for(const TaskRequest& request, client::AskId ask) {
    switch (request.kind) {
        case TaskRequest::Kind::collect_node:
            return client::GarbageAsked{ask};
        case TaskRequest::Kind::abandon_cluster:
            return client::AbandonClusterAsked{ask};
        case TaskRequest::Kind::collect_allocation:
            return client::GarbageAsked{ask, request.allocation};
        case TaskRequest::Kind::change_hours:
            return client::HoursAsked{ask, request.allocation, request.task,
                                      override_for(request.hours)};
        case TaskRequest::Kind::restart:
            return client::RestartAsked{ask, request.allocation, request.task, request.all_tasks};
        default:
            return client::SignalAsked{ask, request.allocation, request.task, request.signal};
    }
}

}  // namespace

void ClientHost::ask_engine(std::function<client::Input(client::AskId)> input, OnDone on_done) {
    inspect([this, input = std::move(input), on_done = std::move(on_done)](const client::Client&) {
        const client::AskId ask{++asks_};
        asked_.emplace(ask, on_done);
        engine_->deliver(input(ask));
    });
}

void ClientHost::execute(const TaskRequest& request, OnDone on_done) {
    ask_engine([request](client::AskId ask) { return input_for(request, ask); },
               std::move(on_done));
}

void ClientHost::run_scripts(const client::RunScripts& effect) {
    work_.deliver(ElasticPool::Lane::starts, "scripts of " + effect.key.task, [this, effect] {
        drivers::Driver* const driver =
            drivers_.owner_of({effect.handle.driver, effect.handle.opaque});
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
    if (const auto found = asked_.extract(ask)) found.mapped()(std::move(error));
}

HasEnded ClientHost::watch_end(const Uuid& allocation, const std::string& task,
                               std::function<void()> on_end) {
    const std::shared_ptr<EndWatch> watch{new EndWatch{allocation, task, std::move(on_end)}};
    inspect([this, weak = std::weak_ptr{watch}](const client::Client&) {
        end_watches_.push_back(weak);
        engine_->deliver(client::TimePassed{});  // the task may have ended already
    });
    return [watch] { return watch->has_ended.load(); };
}

void ClientHost::check_end_watches(const client::Client& engine) {
    std::erase_if(end_watches_, [&](const auto& weak) {
        const auto one = weak.lock();
        if (!one) return true;
        one->has_ended = engine.has_task_ended(one->allocation, one->task);
        if (one->has_ended && one->on_end) one->on_end();
        return one->has_ended.load();
    });
}

Result<std::unique_ptr<drivers::ExecSession>> ClientHost::exec_in_task(
    const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
    drivers::ExecReceiver receiver) {
    std::unique_lock lock{running_mutex_};
    // The keys are sorted by attempt, so the task's last key belongs to its latest start.
    const auto last =
        std::make_reverse_iterator(running_.upper_bound({allocation, task, UINT64_MAX}));
    if (last == running_.rend() || last->first.allocation != allocation || last->first.task != task)
        return fail(Errc::not_found, "task \"" + task + "\" is not running");
    const drivers::TaskHandle handle = last->second;
    lock.unlock();
    drivers::Driver* const driver = drivers_.owner_of({handle.driver, handle.opaque});
    if (driver == nullptr)
        return fail(Errc::not_found, "this node no longer has the driver " + handle.driver);
    return driver->exec(handle, command, std::move(receiver));
}

std::vector<client::TaskKey> ClientHost::running_tasks() {
    const std::lock_guard lock{running_mutex_};
    std::vector<client::TaskKey> keys;
    for (const auto& [key, handle] : running_) {
        if (!keys.empty() && keys.back().allocation == key.allocation &&
            keys.back().task == key.task)
            keys.pop_back();
        keys.push_back(key);
    }
    return keys;
}

std::map<std::string, drivers::ReportedUsage> ClientHost::reported_usage(const Uuid& allocation) {
    std::map<std::string, drivers::ReportedUsage> found;
    const std::lock_guard lock{running_mutex_};
    for (auto at = running_.lower_bound({allocation, "", 0});
         at != running_.end() && at->first.allocation == allocation; ++at) {
        drivers::Driver* const driver = drivers_.owner_of(at->second);
        if (const auto usage =
                driver != nullptr ? driver->reported_usage(at->second) : std::nullopt)
            found[at->first.task] = *usage;
    }
    return found;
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
        drivers::Driver* const driver = drivers_.owner_of({handle.driver, handle.opaque});
        if (driver == nullptr) continue;
        const auto status = driver->inspect(handle);
        if (status && status->state == drivers::TaskStatus::State::running && status->pid > 0)
            main[static_cast<pid_t>(status->pid)] = task;
    }
    return main;
}

std::unique_ptr<ExecStream> ClientHost::run(ExecRequest request, CommandReceiver receiver) {
    return commands_.run(
        [this, request = std::move(request)](
            drivers::ExecReceiver output) -> Result<std::unique_ptr<drivers::ExecSession>> {
            if (config_.client.disable_remote_exec)
                return fail(Errc::permission_denied,
                            "node " + node_name_ +
                                " does not allow exec in its tasks: disable_remote_exec is "
                                "set in its agent's client block");
            return exec_in_task(request.allocation, request.task, {request.arguments, request.tty},
                                std::move(output));
        },
        std::move(receiver));
}

void ClientHost::signal_tasks(const client::SignalTasks& effect) {
    const std::string owner = effect.tasks.empty() ? "" : effect.tasks.front().second.driver;
    work_.deliver(ElasticPool::Lane::urgent, owner, [this, effect] {
        std::optional<Error> error;
        for (const auto& [key, handle] : effect.tasks) {
            drivers::Driver* const driver = drivers_.owner_of({handle.driver, handle.opaque});
            if (driver == nullptr) continue;
            const auto sent = driver->signal({handle.driver, handle.opaque}, effect.signal);
            if (!sent && !error)
                error = Error{sent.error().code, key.task + ": " + sent.error().message};
        }
        inspect([this, ask = effect.ask, error](const client::Client&) { answer(ask, error); });
    });
}

}  // namespace drover::agent
