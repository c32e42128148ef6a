// See drivers/shared/executor/executor_client.hpp. A request only sets one of the executor's kernel
// objects (control.hpp), so no call waits for an answer.
#include "drivers/shared/executor/executor_client.hpp"

#include <array>

#include "drivers/shared/executor/windows/control.hpp"
#include "drivers/shared/os/record.hpp"
#include "io/os/processes/signals.hpp"
#include "io/os/processes/windows/child.hpp"

namespace drover::drivers {
namespace {

constexpr Duration end_timeout = std::chrono::seconds{10};

ControlNames names_of(const RunDirectory& run) {
    return ControlNames{run.executor().value_or(ProcessId{})};
}

Result<void> interrupt(const RunDirectory& run) {
    const os::Handle event{
        ::OpenEventW(EVENT_MODIFY_STATE, FALSE, names_of(run).interrupt.c_str())};
    if (event && ::SetEvent(event.get())) return {};
    const DWORD error = ::GetLastError();
    return os::fail_windows(error, "cannot reach the executor in " + run.path());
}

Result<void> kill_after(const RunDirectory& run, Duration delay) {
    const os::Handle timer{
        ::OpenWaitableTimerW(TIMER_MODIFY_STATE, FALSE, names_of(run).kill.c_str())};
    LARGE_INTEGER due{};
    due.QuadPart = -1 - delay.count() / os::nanoseconds_per_tick;  // negative means from now
    if (timer && ::SetWaitableTimer(timer.get(), &due, 0, nullptr, nullptr, FALSE)) return {};
    const DWORD error = ::GetLastError();
    return os::fail_windows(error, "cannot reach the executor in " + run.path());
}

template <class Condition>
bool comes_true(Condition condition) {
    const auto deadline = std::chrono::steady_clock::now() + end_timeout;
    while (!condition()) {
        if (std::chrono::steady_clock::now() >= deadline) return false;
        ::Sleep(5);
    }
    return true;
}

// The executor's log stays open until its process is gone, a moment after its lock.
bool wait_for_end(const RunDirectory& run) {
    return comes_true(
        [&] { return !run.executor_lives() && !is_alive(run.executor().value_or(ProcessId{})); });
}

// The executor leaves the agent's job object, if that allows it, so that it outlives the agent.
Result<Child> create_executor(std::vector<std::string> command, const RunDirectory& run,
                              const Pipe& order, const Pipe& report) {
    const std::string path = run.path() + "/executor.log";
    const UniqueFd log = open_private(os::working_directory, path, O_WRONLY);
    if (!log.valid() || !order.reads.valid() || !report.writes.valid())
        return fail_errno("cannot start the executor", path, errno);
    command.push_back(run.path());
    const Spawn plan{.command = std::move(command),
                     .descriptors = {order.reads.get(), report.writes.get(), log.get()},
                     .environment = std::nullopt,
                     .directory = os::system_folder()};
    auto child = create_child(plan, {}, CREATE_NO_WINDOW | CREATE_BREAKAWAY_FROM_JOB);
    return child ? std::move(child) : create_child(plan, {}, CREATE_NO_WINDOW);
}

// The executor keeps its standard output, so the report ends with its last line.
std::string read_report(const UniqueFd& pipe) {
    std::string bytes;
    std::array<char, 4096> part{};
    while (!Record::parse(bytes, "the report")) {
        const ssize_t count = os::read_some(pipe.get(), part.data(), part.size());
        if (count <= 0) break;
        bytes.append(part.data(), static_cast<std::size_t>(count));
    }
    return bytes;
}

// Pipes have no timeouts, so the system's timer queue kills an executor that hangs.
std::string exchange(const Child& executor, Pipe order, Pipe report, const std::string& bytes,
                     Duration timeout) {
    order.reads.reset();
    report.writes.reset();
    HANDLE timer{};
    ::CreateTimerQueueTimer(
        &timer, nullptr, [](void* process, BOOLEAN) { ::TerminateProcess(process, WAIT_TIMEOUT); },
        executor.process.get(), os::milliseconds_of(timeout), 0, WT_EXECUTEONLYONCE);
    executor.resume();
    (void)write_fully(order.writes.get(), bytes, "the order");
    order.writes.reset();
    std::string answer = read_report(report.reads);
    ::DeleteTimerQueueTimer(nullptr, timer, INVALID_HANDLE_VALUE);
    return answer;
}

}  // namespace

Result<StartReport> launch_executor(const std::vector<std::string>& command,
                                    const RunDirectory& run, const TaskOrder& order,
                                    Duration timeout) {
    Pipe in = make_pipe(), out = make_pipe();
    const auto executor = create_executor(command, run, in, out);
    if (!executor) return tl::unexpected{executor.error()};
    const std::string answer =
        exchange(*executor, std::move(in), std::move(out), order.encode(), timeout);
    auto report = StartReport::parse(answer);
    if (report) wait_until_begun(run);
    if (report && run.task()) return report;
    const auto code = executor->exit_code(os::milliseconds_of(end_timeout));
    ::TerminateProcess(executor->process.get(), 1);
    if (!report && !answer.empty()) return report;
    if (code == WAIT_TIMEOUT)
        return fail(Errc::timed_out, "the executor took longer than the start timeout");
    const std::string log = read_file(run.path() + "/executor.log", 65536).value_or("");
    return fail(Errc::internal, "the executor ended before the task started" +
                                    (log.empty() ? "" : ": " + log.substr(0, log.find('\n'))));
}

Result<void> ask_to_signal(const RunDirectory& run, int signal) {
    if (signal != interrupt_signal && signal != terminate_signal && signal != kill_signal) {
        return fail(Errc::unsupported,
                    "Windows has no " + signal_name(signal) + "; send SIGINT, SIGTERM or SIGKILL");
    }
    if (run.exit() || !run.executor_lives()) return fail(Errc::not_found, "the task has ended");
    return signal == kill_signal ? kill_after(run, {}) : interrupt(run);
}

Result<void> ask_to_stop(const RunDirectory& run, int signal, Duration timeout,
                         Duration /*answer_timeout*/) {
    auto asked = signal == kill_signal
                     ? kill_after(run, {})
                     : kill_after(run, timeout).and_then([&] { return interrupt(run); });
    return asked || !run.executor_lives() ? Result<void>{} : asked;
}

void wait_until_begun(const RunDirectory& run) {
    (void)comes_true([&] { return run.task() || !run.executor_lives(); });
}

void kill_task(const RunDirectory& run) {
    const os::Handle job{::OpenJobObjectW(JOB_OBJECT_TERMINATE, FALSE, names_of(run).job.c_str())};
    if (job) ::TerminateJobObject(job.get(), 128 + kill_signal);
}

Result<void> end_run(const RunDirectory& run) {
    if ((kill_after(run, {}) || !run.executor_lives()) && wait_for_end(run)) return {};
    kill_task(run);
    signal_process(run.executor().value_or(ProcessId{}), kill_signal);
    if (wait_for_end(run)) return {};
    return fail(Errc::timed_out, "the task in " + run.path() +
                                     " could not be killed; see its processes with tasklist");
}

Result<void> shut_down_run(const RunDirectory& run) {
    if (ask_to_stop(run, interrupt_signal, end_timeout / 2, {})) (void)wait_for_end(run);
    return end_run(run);
}

}  // namespace drover::drivers
