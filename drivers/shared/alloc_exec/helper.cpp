#include "drivers/shared/alloc_exec/helper.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>

#include "drivers/shared/alloc_exec/command.hpp"
#include "drivers/shared/os/record.hpp"

namespace drover::drivers {
namespace {

constexpr int kill_rounds_max = 500;
constexpr int kill_pause_ms = 10;
constexpr int task_exit_wait_ms = 300;  // how long to wait to see whether the task is exiting too

// Kills all processes in the command's session, and those that left it and were reparented to the
// helper. Returns whether any were found.
bool kill_session(pid_t leader) {
    bool found = false;
    for (const pid_t one : every_process()) {
        const auto stat = process_stat(one);
        if (!stat || stat->state == 'Z' || one == ::getpid()) continue;
        if (stat->session != leader && stat->parent != ::getpid()) continue;
        ::kill(one, SIGKILL);
        found = true;
    }
    return found;
}

class Session {
public:
    Session(const ExecHelperRequest& order, UniqueFd task)
        : order_{order}, task_{std::move(task)} {}

    // Starts the command and, on success, sends its streams to the agent.
    [[nodiscard]] Result<void> start() {
        auto spawned = spawn_in_task(order_);
        if (!spawned) return tl::unexpected{spawned.error()};
        leader_ = spawned->pid;
        const std::string report = encode_outcome(0);
        if (!send_with(0, report, spawned->streams))
            return fail(Errc::not_found, "the caller has disconnected");
        return {};
    }

    Result<int> run() {
        const auto process = identify(leader_);
        const auto command = process ? watch_process(*process) : fail(Errc::not_found, "");
        bool is_wanted = true;
        while (command) {
            std::array<pollfd, 3> waited{
                {{0, POLLRDHUP, 0}, {task_.get(), POLLIN, 0}, {command->get(), POLLIN, 0}}};
            if (::poll(waited.data(), waited.size(), -1) < 0 && errno == EINTR) continue;
            is_wanted = waited[0].revents == 0;
            break;
        }
        return end(is_wanted);
    }

private:
    // The leader is reaped last, so that its session ID cannot be reused while the session is
    // killed.
    Result<int> end(bool is_wanted) {
        siginfo_t ended{};
        ::waitid(P_PID, static_cast<id_t>(leader_), &ended, WEXITED | WNOHANG | WNOWAIT);
        const bool by_itself = ended.si_pid == leader_;
        for (int i = 0; kill_session(leader_) && i < kill_rounds_max; ++i) {
            ::poll(nullptr, 0, kill_pause_ms);
        }
        int status = 0;
        if (::waitpid(leader_, &status, WNOHANG) != leader_)
            return fail(Errc::internal, "the command hangs inside the kernel and cannot be ended");
        const bool killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
        pollfd task{task_.get(), POLLIN, 0};
        if (is_wanted && (!by_itself || killed) && ::poll(&task, 1, task_exit_wait_ms) > 0)
            return fail(Errc::not_found, "the task has ended, and the command with it");
        return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    }

    const ExecHelperRequest& order_;
    UniqueFd task_;
    pid_t leader_ = 0;
};

Result<ExecHelperRequest> receive_request() {
    const auto packet = receive_with(0);
    if (!packet) return tl::unexpected{packet.error()};
    return ExecHelperRequest::parse(packet->bytes);
}

void report(const Result<int>& outcome) { (void)send_with(0, encode_outcome(outcome), {}); }

}  // namespace

int exec_helper_main(int argc, char** /*argv*/) {
    if (argc != 1) {
        std::fputs("usage: entrance (started by the agent, not by hand)\n", stderr);
        return 2;
    }
    // Keep the agent's descriptors from the task, and keep the task from inspecting this process.
    ::close_range(3, ~0U, 0);
    ::prctl(PR_SET_DUMPABLE, 0);
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    const auto order = receive_request();
    auto task = order ? watch_process(order->task) : tl::unexpected{order.error()};
    if (!task) {
        report(tl::unexpected{task.error()});
        return 1;
    }
    Session session{*order, std::move(*task)};
    if (const auto started = session.start(); !started) {
        report(tl::unexpected{started.error()});
        return 1;
    }
    report(session.run());
    return 0;
}

std::string ExecHelperRequest::encode() const {
    Record record;
    record.add("pid", std::int64_t{task.pid});
    record.add("start_ticks", static_cast<std::int64_t>(task.start_ticks));
    record.add("boot", task.boot);
    record.add("executor_pid", std::int64_t{executor.pid});
    record.add("executor_start_ticks", static_cast<std::int64_t>(executor.start_ticks));
    for (const auto& argument : command.arguments) record.add("argument", argument);
    record.add("tty", std::int64_t{command.tty ? 1 : 0});
    return record.encode();
}

Result<ExecHelperRequest> ExecHelperRequest::parse(std::string_view bytes) {
    const auto record = Record::parse(bytes, "order");
    if (!record) return tl::unexpected{record.error()};
    ExecHelperRequest order;
    order.task = {static_cast<pid_t>(record->number("pid")),
                  static_cast<std::uint64_t>(record->number("start_ticks")),
                  std::string{record->text("boot")}};
    order.executor = {static_cast<pid_t>(record->number("executor_pid")),
                      static_cast<std::uint64_t>(record->number("executor_start_ticks")),
                      order.task.boot};
    order.command.arguments = record->all("argument");
    order.command.tty = record->number("tty") != 0;
    if (order.command.arguments.empty())
        return fail(Errc::invalid_argument, "the command is empty");
    return order;
}

std::string encode_outcome(const Result<int>& outcome) {
    Record record;
    if (outcome) {
        record.add("exit_code", std::int64_t{*outcome});
    } else {
        record.add("error_code", static_cast<std::int64_t>(outcome.error().code));
        record.add("error", outcome.error().message);
    }
    return record.encode();
}

Result<int> parse_outcome(std::string_view bytes) {
    const auto record = Record::parse(bytes, "the report of a command");
    if (!record) return tl::unexpected{record.error()};
    if (!record->has("error")) return static_cast<int>(record->number("exit_code"));
    return fail(static_cast<Errc>(record->number("error_code")),
                std::string{record->text("error")});
}

}  // namespace drover::drivers
