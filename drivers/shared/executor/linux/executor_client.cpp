#include "drivers/shared/executor/executor_client.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>

#include "drivers/shared/cgroup/cgroup.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

using Clock = std::chrono::steady_clock;
constexpr auto answer_timeout = std::chrono::seconds{10};
constexpr auto kill_answer_timeout = std::chrono::seconds{2};
// For an executor to end its task and write down how it ended; for the kernel to end an executor.
constexpr auto end_patience = std::chrono::seconds{10};
constexpr auto kill_patience = std::chrono::seconds{5};

int ms_until(Clock::time_point deadline) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
}

// Reads to the end of the stream.
Result<std::string> receive(int socket, Clock::time_point deadline) {
    std::string bytes;
    std::array<char, 4096> buffer;
    while (bytes.size() < 65536) {
        pollfd waited{socket, POLLIN, 0};
        const int ready = ::poll(&waited, 1, ms_until(deadline));
        if (ready < 0 && errno != EINTR)
            return fail_errno("cannot read from", "the executor", errno);
        if (ready == 0) return fail(Errc::timed_out, "the executor did not answer in time");
        if (ready < 0) continue;
        const ssize_t count = ::recv(socket, buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (count < 0) return fail_errno("cannot read from", "the executor", errno);
        if (count == 0) break;
        bytes.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return bytes;
}

Result<void> send(int socket, std::string_view bytes, Clock::time_point deadline) {
    while (!bytes.empty()) {
        const ssize_t count =
            ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (count >= 0) {
            bytes.remove_prefix(static_cast<std::size_t>(count));
            continue;
        }
        if (errno == EINTR) continue;
        if (errno != EAGAIN) return fail_errno("cannot speak to", "the executor", errno);
        pollfd waited{socket, POLLOUT, 0};
        if (::poll(&waited, 1, ms_until(deadline)) == 0) {
            return fail(Errc::timed_out, "the executor did not listen in time");
        }
    }
    return {};
}

Result<pid_t> spawn(std::vector<std::string> command, const RunDirectory& run, int socket) {
    const std::string path = run.path() + "/executor.log";
    const UniqueFd log{
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600)};
    if (!log.valid()) return fail_errno("cannot start the executor", path, errno);
    command.push_back(run.path());
    return spawn_program({std::move(command), {socket, Spawn::null_device, log.get()}},
                         "the executor");
}

// An executor forks once more and the process that was spawned leaves at once; killing it is only
// for one that is no executor and would keep us waiting.
void reap(pid_t spawned) {
    ::kill(spawned, SIGKILL);
    int status = 0;
    while (::waitpid(spawned, &status, 0) < 0 && errno == EINTR) {
    }
}

std::string last_words(const RunDirectory& run) {
    auto log = read_file(run.path() + "/executor.log", 1U << 20U).value_or(std::string{});
    while (!log.empty() && log.back() == '\n') log.pop_back();
    return log.empty() ? "" : "; its last words: " + log.substr(log.rfind('\n') + 1);
}

Result<std::string> ask_once(const RunDirectory& run, const std::string& command,
                             Clock::time_point deadline) {
    auto connection = run.connect();
    if (!connection) return tl::unexpected{connection.error()};
    if (auto sent = send(connection->get(), command + "\n", deadline); !sent) {
        return tl::unexpected{sent.error()};
    }
    auto answer = receive(connection->get(), deadline);
    if (answer && !answer->ends_with('\n')) {
        return fail(Errc::internal, "the executor hung up instead of answering");
    }
    return answer;
}

Result<void> verdict_of(std::string_view answer) {
    if (answer == "ok\n") return {};
    if (answer == "ended\n") return fail(Errc::not_found, "the task has ended");
    std::string message{"the executor answered: "};
    message += answer.substr(0, answer.find('\n'));
    return fail(Errc::internal, std::move(message));
}

Result<void> ask(const RunDirectory& run, const std::string& command, Duration patience) {
    const auto deadline = Clock::now() + patience;
    while (true) {
        const auto answer = ask_once(run, command, deadline);
        if (answer) return verdict_of(*answer);
        // An executor on its way out closes its socket an instant before it lets go of its lock, so
        // whoever is refused asks again until it is clear which it is.
        if (run.exit() || !run.executor_lives()) {
            return fail(Errc::not_found, "the task has ended");
        }
        if (Clock::now() >= deadline) return tl::unexpected{answer.error()};
        ::poll(nullptr, 0, 2);
    }
}

bool wait_for_end(const RunDirectory& run, Duration patience) {
    const auto deadline = Clock::now() + patience;
    while (run.executor_lives()) {
        if (Clock::now() >= deadline) return false;
        const auto executor = run.executor();
        const auto watch = executor ? watch_process(*executor) : fail(Errc::not_found, "");
        // Just started or just ended: it has no identity, but a lock, for an instant.
        pollfd waited{watch ? watch->get() : -1, POLLIN, 0};
        ::poll(&waited, 1, watch ? ms_until(deadline) : 5);
    }
    return true;
}

// <alloc>/<task>/executor/<attempt>
std::string task_name_of(const RunDirectory& run) {
    return std::filesystem::path{run.path()}.parent_path().parent_path().filename().string();
}

// A start ends all that earlier attempts have left before it launches its executor.
bool has_successor(const RunDirectory& run) {
    const auto runs = runs_in(std::filesystem::path{run.path()}.parent_path().parent_path());
    const auto own = std::ranges::find_if(
        runs, [&](const auto& one) { return one.second.path() == run.path(); });
    return own != runs.end() && std::any_of(std::next(own), runs.end(), [](const auto& later) {
               return later.second.executor().has_value();
           });
}

// What an executor that was itself killed may have left: the main process was killed with it by
// the kernel, its children were not, and some may have a session of their own. They are known by
// the environment that they were started with. Without its leader, a session's number alone proves
// nothing; of an allocation's other tasks it tells them apart where the task's name is missing.
void kill_orphans(const RunDirectory& run, const TaskRecord& task) {
    if (task.process.boot != boot_id()) return;
    kill_task(run);
    if (task.alloc_id.empty()) return;
    const std::string allocation = "NOMAD_ALLOC_ID=" + task.alloc_id;
    const std::string name = "NOMAD_TASK_NAME=" + task_name_of(run);
    constexpr int rounds_max = 10;
    for (int round = 0; round < rounds_max; ++round) {
        bool found = false;
        const std::vector<pid_t> all = every_process();
        // The processes of a later attempt have the same environment. Asked after the listing,
        // since an executor is recorded before its task runs.
        if (has_successor(run)) return;
        for (const pid_t one : all) {
            const auto stat = process_stat(one);
            if (!stat || stat->start_ticks < task.process.start_ticks) continue;
            if (!was_started_with(one, allocation)) continue;
            if (stat->session != task.process.pid && !was_started_with(one, name)) continue;
            signal_process({one, stat->start_ticks, task.process.boot}, SIGKILL);
            found = true;
        }
        if (!found) return;
        ::poll(nullptr, 0, 5);
    }
}

}  // namespace

Result<StartReport> launch_executor(const std::vector<std::string>& command,
                                    const RunDirectory& run, const TaskOrder& order,
                                    Duration timeout) {
    const auto deadline = Clock::now() + timeout;
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        return fail_errno("cannot create a socket for", run.path(), errno);
    }
    UniqueFd ours{ends[0]};
    UniqueFd theirs{ends[1]};
    const auto spawned = spawn(command, run, theirs.get());
    if (!spawned) return tl::unexpected{spawned.error()};
    theirs.reset();
    auto heard = send(ours.get(), order.encode(), deadline).and_then([&] {
        ::shutdown(ours.get(), SHUT_WR);
        return receive(ours.get(), deadline);
    });
    reap(*spawned);
    ours.reset();  // an executor that reports from here on undoes what it started
    if (heard && !heard->empty()) return StartReport::parse(*heard);
    const bool late = !heard && heard.error().code == Errc::timed_out;
    if (auto ended = end_run(run); !ended) return tl::unexpected{ended.error()};
    const std::string what = late ? "the executor took longer than the start timeout"
                                  : "the executor ended before the task started";
    return fail(late ? Errc::timed_out : Errc::internal, what + last_words(run));
}

Result<void> ask_to_signal(const RunDirectory& run, int signal) {
    return ask(run, "signal " + std::to_string(signal), answer_timeout);
}

Result<void> ask_to_stop(const RunDirectory& run, int signal, Duration timeout, Duration patience) {
    const auto within = std::to_string(std::max<std::int64_t>(timeout.count(), 0));
    auto asked = ask(run, "stop " + std::to_string(signal) + " " + within, patience);
    if (!asked && asked.error().code == Errc::not_found) return {};
    return asked;
}

void wait_until_begun(const RunDirectory& run) { (void)ask_to_signal(run, 0); }

void kill_task(const RunDirectory& run) {
    const auto task = run.task();
    if (task && is_alive(task->process)) ::kill(-task->process.pid, SIGKILL);
}

Result<void> end_run(const RunDirectory& run) {
    if (run.executor_lives()) {
        const auto asked = ask_to_stop(run, SIGKILL, Duration{0}, kill_answer_timeout);
        bool ended = asked && wait_for_end(run, end_patience);
        if (const auto executor = run.executor(); !ended && executor) {
            signal_process(*executor, SIGKILL);
            ended = wait_for_end(run, kill_patience);
        }
        if (!ended) {
            return fail(Errc::timed_out, "the task in " + run.path() +
                                             " could not be killed; see its processes with ps");
        }
    }
    const auto task = run.task();
    if (task && !run.exit()) kill_orphans(run, *task);
    if (task) {
        const Cgroup group{task->control_group};
        group.kill();
        group.remove();
    }
    return {};
}

Result<void> shut_down_run(const RunDirectory& run) {
    if (const auto executor = run.executor()) signal_process(*executor, SIGTERM);
    (void)wait_for_end(run, end_patience);
    return end_run(run);
}

}  // namespace drover::drivers
