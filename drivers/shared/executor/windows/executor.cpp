// The executor on Windows. It reads its order from the standard input, and reports on the standard
// output. The task shares its hidden console and lives in its job object, which ends with it.
#include "drivers/shared/executor/executor.hpp"

#include <array>
#include <cstdio>
#include <thread>

#include "drivers/shared/executor/windows/control.hpp"
#include "drivers/shared/executor/windows/task_command.hpp"
#include "drivers/shared/logs/log_rotator.hpp"
#include "io/os/processes/signals.hpp"
#include "io/os/processes/windows/child.hpp"

namespace drover::drivers {
namespace {

constexpr UINT killed_code = 128 + kill_signal;

void complain(const std::string& message) { std::fprintf(stderr, "%s\n", message.c_str()); }

Result<TaskOrder> read_order() {
    std::string bytes;
    std::array<char, 16384> part{};
    for (ssize_t count = 0; (count = os::read_some(STDIN_FILENO, part.data(), part.size())) > 0;)
        bytes.append(part.data(), static_cast<std::size_t>(count));
    return TaskOrder::parse(bytes);
}

// Output that cannot be written is lost, because a full disk must not stop the task.
void copy_output(const UniqueFd& pipe, LogRotator log) {
    std::vector<char> part(std::size_t{64} << 10);
    for (ssize_t count = 0; (count = os::read_some(pipe.get(), part.data(), part.size())) > 0;)
        (void)log.write({part.data(), static_cast<std::size_t>(count)});
}

class Executor {
public:
    explicit Executor(std::string path) : run_{std::move(path)} {}
    ~Executor() { end_task(); }
    Executor(const Executor&) = delete;
    Executor& operator=(const Executor&) = delete;

    // Leaves the task suspended.
    Result<StartReport> prepare() {
        return take_run().and_then(read_order).and_then([this](const TaskOrder& order) {
            alloc_id_ = order.alloc_id;
            // The task also runs without the copy; only `alloc exec` needs it.
            if (const auto saved = save_order(run_, order); !saved) complain(saved.error().message);
            return create_task(order);
        });
    }

    Result<void> supervise(const StartReport& report) {
        const TaskRecord record{identify(task_.pid).value_or(ProcessId{}), report.started_at,
                                alloc_id_};
        if (auto stored = run_.store_task(record); !stored) return stored;
        task_.resume();
        TaskExit exit = wait_for_task();
        end_task();
        exit.finished_at = wall_now();
        return run_.store_exit(exit);
    }

private:
    // The objects exist before the record names this executor to an agent.
    Result<void> take_run() {
        auto lock = run_.lock();
        if (!lock) return tl::unexpected{lock.error()};
        lock_ = std::move(*lock);
        const ControlNames names{identify(::getpid()).value_or(ProcessId{})};
        auto job = create_job(names.job);
        if (!job) return tl::unexpected{job.error()};
        job_ = std::move(*job);
        interrupt_ = os::Handle{::CreateEventW(nullptr, FALSE, FALSE, names.interrupt.c_str())};
        const bool is_new = ::GetLastError() != ERROR_ALREADY_EXISTS;
        kill_ = os::Handle{::CreateWaitableTimerW(nullptr, FALSE, names.kill.c_str())};
        if (!interrupt_ || !kill_ || !is_new || ::GetLastError() == ERROR_ALREADY_EXISTS)
            return fail(Errc::internal, "the executor cannot create its event and its timer");
        return run_.store_executor(lock_.get()).and_then([this] { return run_.reserve_exit(); });
    }

    Result<UniqueFd> open_log(const TaskOrder& order, const char* suffix) {
        LogRotator log{order.log_dir, order.task + suffix, order.logs};
        if (auto opened = log.open(); !opened) return tl::unexpected{opened.error()};
        Pipe pipe = make_pipe();
        if (!pipe.reads.valid()) return fail_errno("cannot create a pipe for", order.task, errno);
        copiers_.emplace_back(copy_output, std::move(pipe.reads), std::move(log));
        return std::move(pipe.writes);
    }

    Result<StartReport> create_task(const TaskOrder& order) {
        std::vector<std::string> command = order.arguments;
        command.insert(command.begin(), order.command);
        auto plan = plan_in_task(order, std::move(command));
        if (!plan) return tl::unexpected{plan.error()};
        std::vector<UniqueFd> outputs;
        for (const char* const suffix : {".stdout", ".stderr"}) {
            if (order.logs.disabled) break;
            auto output = open_log(order, suffix);
            if (!output) return tl::unexpected{output.error()};
            outputs.push_back(std::move(*output));
            plan->descriptors[outputs.size()] = outputs.back().get();
        }
        auto task = create_child(*plan, {job_.get()});
        if (!task) return tl::unexpected{task.error()};
        task_ = std::move(*task);
        return StartReport{task_.pid, wall_now()};
    }

    TaskExit wait_for_task() {
        const std::array waited{task_.process.get(), kill_.get(), interrupt_.get()};
        while (::WaitForMultipleObjects(waited.size(), waited.data(), FALSE, INFINITE) ==
               WAIT_OBJECT_0 + 2)
            ::GenerateConsoleCtrlEvent(CTRL_C_EVENT, 0);
        const std::optional<DWORD> code = task_.exit_code(0);
        const int signal = !code ? kill_signal : *code == CONTROL_C_EXIT ? interrupt_signal : 0;
        TaskExit exit;
        exit.signal = signal;
        exit.exit_code = signal != 0 ? 128 + signal : static_cast<int>(*code);
        return exit;
    }

    // A process outside the job may hold a pipe, so the wait for the last output is limited.
    void end_task() {
        if (job_) end_job(job_, killed_code);
        for (std::thread& copier : copiers_) {
            const HANDLE thread = ::pthread_gethandle(copier.native_handle());
            if (::WaitForSingleObject(thread, 5000) == WAIT_OBJECT_0) {
                copier.join();
            } else {
                copier.detach();
            }
        }
        copiers_.clear();
    }

    RunDirectory run_;
    UniqueFd lock_;
    os::Handle job_, interrupt_, kill_;
    std::string alloc_id_;
    Child task_;
    std::vector<std::thread> copiers_;
};

}  // namespace

int executor_main(int argc, char** argv) {
    if (argc != 2) {
        complain("usage: executor RUN_DIRECTORY (started by the agent, not by hand)");
        return 2;
    }
    // The task would inherit an order to ignore Ctrl-C, but it does not inherit a handler.
    ::SetConsoleCtrlHandler(nullptr, FALSE);
    ::SetConsoleCtrlHandler([](DWORD) -> BOOL { return TRUE; }, TRUE);
    Executor executor{argv[1]};
    const auto report = executor.prepare();
    // If the agent has gone, the task never runs.
    auto outcome = write_fully(STDOUT_FILENO, StartReport::encode(report), "the report");
    if (outcome) {
        outcome = report.and_then([&](const StartReport& one) { return executor.supervise(one); });
    }
    if (!outcome) complain(outcome.error().message);
    return outcome ? 0 : 1;
}

}  // namespace drover::drivers
