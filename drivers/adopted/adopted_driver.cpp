#include "drivers/adopted/adopted_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "drivers/adopted/adopted_task.hpp"
#include "drivers/adopted/executor.pb.h"
#include "drivers/shared/alloc_exec/client.hpp"
#include "drivers/shared/container/container_driver.hpp"
#include "drivers/shared/process/exit_watcher.hpp"
#include "drivers/shared/process/process_driver.hpp"
#include "io/grpc/grpc_call.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {
namespace {

constexpr Duration executor_timeout = std::chrono::seconds{10};
constexpr Duration log_flush_time = std::chrono::milliseconds{500};  // Nomad flushes every 100 ms

// The executor's output goes to the pipes of a dead agent, and a warning would kill it.
io::GrpcReply call_executor(const AdoptedTask::Helper& executor, const std::string& method) {
    if (!is_alive(executor.process)) return {{GrpcCode::unavailable, "it has ended"}, {}};
    const auto hold = [&](const char* descriptor) {
        return UniqueFd{
            ::open(("/proc/" + std::to_string(executor.process.pid) + descriptor).c_str(),
                   O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
    };
    const UniqueFd output = hold("/fd/1"), errors = hold("/fd/2");
    return io::call_and_wait({executor.socket,
                              "/hashicorp.nomad.plugins.executor.proto.Executor/" + method,
                              {},
                              executor_timeout});
}

// The main process has ended. A Shutdown without a grace period kills the others.
TaskExit collect_exit(const AdoptedTask& task) {
    const io::GrpcReply reply = call_executor(task.executor, "Wait");
    call_executor(task.executor, "Shutdown");
    adopted::Waited waited;
    const bool is_known = waited.ParseFromString(reply.message) && waited.has_exit();
    return {
        waited.exit().code(), waited.exit().signal(), waited.exit().is_out_of_memory(),
        is_known ? "" : "Nomad's executor does not say how the task ended: " + reply.status.message,
        wall_now()};
}

TaskHandle container_handle(const AdoptedTask& task, const std::string& container) {
    return ContainerDriver::foreign_handle("docker", container,
                                           task.task_dir + "/container/adopted", task.node);
}

class AdoptedDriver final : public Driver {
public:
    explicit AdoptedDriver(Driver& docker) : docker_{docker} {}

    Result<Recovered> recover(const TaskHandle& handle, ExitCallback on_exit) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        if (!task.container.empty())
            return docker_.recover(container_handle(task, task.container), std::move(on_exit));
        if (!is_alive(task.process)) {
            const TaskExit exit = collect_exit(task);
            return Recovered{exit.error.empty() ? Recovered::State::exited : Recovered::State::gone,
                             0,
                             {},
                             exit,
                             exit.error};
        }
        return watcher_
            .watch(task.task_dir, task.process, [task, on_exit] { on_exit(collect_exit(task)); })
            .map(
                [&] { return Recovered{Recovered::State::running, task.process.pid, {}, {}, {}}; });
    }

    Result<void> stop(const TaskHandle& handle, const std::string& signal,
                      Duration kill_timeout) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        if (!task.container.empty())
            return docker_.stop(container_handle(task, task.container), signal, kill_timeout);
        signal_process(task.process, stop_signal(signal, interrupt_signal));
        const Duration timeout = std::clamp<Duration>(kill_timeout, {}, std::chrono::years{100});
        watcher_.remind(task.task_dir, ExitWatcher::Clock::now() + timeout,
                        [process = task.process] { signal_process(process, kill_signal); });
        return {};
    }

    Result<void> signal(const TaskHandle& handle, const std::string& name) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        if (!task.container.empty())
            return docker_.signal(container_handle(task, task.container), name);
        if (!is_alive(task.process)) return fail(Errc::not_found, "the task has ended");
        return parse_signal(name).map([&](int number) { signal_process(task.process, number); });
    }

    // The agent holds the network namespace, so the first task to end removes the pause container.
    Result<void> destroy(const TaskHandle& handle) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        watcher_.forget(task.task_dir);
        call_executor(task.executor, "Shutdown");
        if (is_alive(task.process)) signal_process(task.process, kill_signal);
        if (is_alive(task.log_monitor.process)) std::this_thread::sleep_for(log_flush_time);
        for (const auto* const helper :
             {&task.executor, &task.container_logger, &task.log_monitor}) {
            if (!is_alive(helper->process)) continue;
            ::unlink(helper->socket.c_str());
            signal_process(helper->process, kill_signal);
        }
        Result<void> removed;
        for (const std::string& container : {task.container, task.pause_container}) {
            if (removed && !container.empty())
                removed = docker_.destroy(container_handle(task, container));
        }
        return removed;
    }

    Result<TaskStatus> inspect(const TaskHandle& handle) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        if (!task.container.empty()) return docker_.inspect(container_handle(task, task.container));
        return TaskStatus{
            is_alive(task.process) ? TaskStatus::State::running : TaskStatus::State::unknown,
            task.process.pid,
            {},
            {}};
    }

    Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle, const ExecCommand& command,
                                              ExecReceiver receiver) override {
        const AdoptedTask task = AdoptedTask::of(handle);
        if (!task.container.empty())
            return docker_.exec(container_handle(task, task.container), command,
                                std::move(receiver));
        return exec_in_task(ExecutorLaunch{}.exec_helper_command, task.process, {}, command,
                            std::move(receiver));
    }

    Result<StartedTask> start(const TaskSpec& spec, ExitCallback /*on_exit*/) override {
        return tl::unexpected{validate(spec).error()};
    }
    [[nodiscard]] Result<void> validate(const TaskSpec& /*spec*/) const override {
        return fail(Errc::unsupported, "a task's own driver starts it");
    }
    DriverFingerprint fingerprint() override { return {}; }
    [[nodiscard]] DriverCapabilities capabilities() const override { return {true, true}; }

private:
    Driver& docker_;
    ExitWatcher watcher_;
};

}  // namespace

std::unique_ptr<Driver> make_adopted_driver(Driver& docker) {
    return std::make_unique<AdoptedDriver>(docker);
}

}  // namespace drover::drivers
