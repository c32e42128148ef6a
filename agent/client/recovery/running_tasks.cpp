#include "agent/client/recovery/running_tasks.hpp"

#include <cstdint>
#include <iterator>
#include <utility>

#include "agent/log/log.hpp"

namespace drover::agent {

void RunningTasks::add(const client::TaskKey& key, const drivers::TaskHandle& handle) {
    const std::lock_guard lock{mutex_};
    handles_[key] = handle;
}

void RunningTasks::remove(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    handles_.erase(key);
}

void RunningTasks::destroy_all() {
    const std::lock_guard lock{mutex_};
    for (const auto& [key, handle] : handles_) {
        drivers::Driver* const driver = drivers_.owner_of(handle);
        if (driver == nullptr) continue;
        if (auto ended = driver->destroy(handle); !ended)
            log(LogLevel::warn, "client.task", key.task + ": " + ended.error().message);
    }
    handles_.clear();
}

std::vector<client::TaskKey> RunningTasks::keys() {
    const std::lock_guard lock{mutex_};
    std::vector<client::TaskKey> keys;
    for (const auto& [key, handle] : handles_) {
        if (!keys.empty() && keys.back().allocation == key.allocation &&
            keys.back().task == key.task)
            keys.pop_back();
        keys.push_back(key);
    }
    return keys;
}

std::map<std::string, drivers::ReportedUsage> RunningTasks::reported_usage(const Uuid& allocation) {
    std::map<std::string, drivers::ReportedUsage> found;
    const std::lock_guard lock{mutex_};
    for (auto at = handles_.lower_bound({allocation, "", 0});
         at != handles_.end() && at->first.allocation == allocation; ++at) {
        drivers::Driver* const driver = drivers_.owner_of(at->second);
        if (const auto usage =
                driver != nullptr ? driver->reported_usage(at->second) : std::nullopt)
            found[at->first.task] = *usage;
    }
    return found;
}

drivers::MainProcesses RunningTasks::main_processes(const Uuid& allocation) {
    std::map<std::string, drivers::TaskHandle> handles;
    {
        const std::lock_guard lock{mutex_};
        for (auto at = handles_.lower_bound({allocation, "", 0});
             at != handles_.end() && at->first.allocation == allocation; ++at) {
            handles[at->first.task] = at->second;
        }
    }
    drivers::MainProcesses main;
    for (const auto& [task, handle] : handles) {
        drivers::Driver* const driver = drivers_.owner_of(handle);
        if (driver == nullptr) continue;
        const auto status = driver->inspect(handle);
        if (status && status->state == drivers::TaskStatus::State::running && status->pid > 0)
            main[static_cast<pid_t>(status->pid)] = task;
    }
    return main;
}

Result<std::unique_ptr<drivers::ExecSession>> RunningTasks::exec(
    const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
    drivers::ExecReceiver receiver) {
    std::unique_lock lock{mutex_};
    // The keys are sorted by attempt, so the task's last key belongs to its latest start.
    const auto last =
        std::make_reverse_iterator(handles_.upper_bound({allocation, task, UINT64_MAX}));
    if (last == handles_.rend() || last->first.allocation != allocation || last->first.task != task)
        return fail(Errc::not_found, "task \"" + task + "\" is not running");
    const drivers::TaskHandle handle = last->second;
    lock.unlock();
    drivers::Driver* const driver = drivers_.owner_of(handle);
    if (driver == nullptr)
        return fail(Errc::not_found, "this node no longer has the driver " + handle.driver);
    return driver->exec(handle, command, std::move(receiver));
}

}  // namespace drover::agent
