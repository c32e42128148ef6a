// See drivers/shared/process/exec_in_run.hpp. The command joins the task's job object, so it ends
// with the task. A job of its own inside that one ends it with the session.
#include "drivers/shared/process/exec_in_run.hpp"

#include <algorithm>
#include <mutex>

#include "drivers/shared/executor/windows/control.hpp"
#include "drivers/shared/executor/windows/task_command.hpp"
#include "io/os/processes/signals.hpp"
#include "io/os/processes/windows/child.hpp"
#include "io/runtime/strand.hpp"

namespace drover::drivers {
namespace {

constexpr Duration pipe_interval = std::chrono::milliseconds{10};
constexpr DWORD output_bytes_max = 64 << 10;

// Windows cannot wait for anonymous pipes, so the session polls them on a strand.
class CommandSession final : public ExecSession {
public:
    CommandSession(os::Handle job, Child child, UniqueFd input, UniqueFd output, UniqueFd errors,
                   ExecReceiver receiver)
        : job_{std::move(job)},
          child_{std::move(child)},
          input_{std::move(input)},
          output_{std::move(output)},
          errors_{std::move(errors)},
          receiver_{std::move(receiver)} {
        child_.resume();
        strand_.post([this] { poll(); });
    }
    ~CommandSession() override { strand_.stop(); }

    void write(std::string_view input) override {
        const std::lock_guard lock{input_mutex_};
        if (input_.valid()) (void)write_fully(input_.get(), input, "the command");
    }
    // A blocked write returns when its reader has gone.
    void interrupt() override { ::TerminateJobObject(job_.get(), 128 + kill_signal); }
    void close_input() override {
        const std::lock_guard lock{input_mutex_};
        input_.reset();
    }
    void resize(int /*rows*/, int /*columns*/) override {}

private:
    bool pass_on(const UniqueFd& pipe, bool is_stderr) const {
        DWORD waiting = 0;
        ::PeekNamedPipe(os::handle_of(pipe.get()), nullptr, 0, nullptr, &waiting, nullptr);
        std::string bytes(std::min(waiting, output_bytes_max), '\0');
        const ssize_t count =
            waiting > 0 ? os::read_some(pipe.get(), bytes.data(), bytes.size()) : 0;
        if (count > 0)
            receiver_.on_output({bytes.data(), static_cast<std::size_t>(count)}, is_stderr);
        return count > 0;
    }

    void poll() {
        const auto code = child_.exit_code(0);
        if (code) interrupt();  // its children end with it
        const bool had_output = pass_on(output_, false);
        const bool is_busy = pass_on(errors_, true) || had_output;
        if (code && !is_busy) return receiver_.on_end(static_cast<int>(*code));
        strand_.after(is_busy ? Duration{} : pipe_interval, [this] { poll(); });
    }

    const os::Handle job_;
    const Child child_;
    std::mutex input_mutex_;
    UniqueFd input_;
    const UniqueFd output_, errors_;
    const ExecReceiver receiver_;
    io::Strand strand_;
};

}  // namespace

Result<std::unique_ptr<ExecSession>> exec_in_run(const std::vector<std::string>& /*helper*/,
                                                 const RunDirectory& run,
                                                 const TaskRecord& /*task*/,
                                                 const ExecCommand& command,
                                                 ExecReceiver receiver) {
    if (command.tty)
        return fail(Errc::unsupported,
                    "a Windows node has no terminals for commands; add -t=false");
    if (command.arguments.empty()) return fail(Errc::invalid_argument, "the command is empty");
    auto plan = load_order(run).and_then(
        [&](const TaskOrder& order) { return plan_in_task(order, command.arguments); });
    if (!plan) return tl::unexpected{plan.error()};
    const ControlNames names{run.executor().value_or(ProcessId{})};
    const os::Handle task_job{
        ::OpenJobObjectW(JOB_OBJECT_ASSIGN_PROCESS, FALSE, names.job.c_str())};
    if (!task_job) return fail(Errc::not_found, "the task has ended");
    auto job = create_job();
    if (!job) return tl::unexpected{job.error()};
    Pipe in = make_pipe(), out = make_pipe(), errors = make_pipe();
    plan->descriptors = {in.reads.get(), out.writes.get(), errors.writes.get()};
    if (std::ranges::min(plan->descriptors) < 0)
        return fail_errno("cannot create the pipes for", command.arguments.front(), errno);
    auto child = create_child(*plan, {task_job.get(), job->get()}, CREATE_NO_WINDOW);
    if (!child) return tl::unexpected{child.error()};
    return std::make_unique<CommandSession>(std::move(*job), std::move(*child),
                                            std::move(in.writes), std::move(out.reads),
                                            std::move(errors.reads), std::move(receiver));
}

}  // namespace drover::drivers
