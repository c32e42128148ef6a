#include "drivers/shared/executor/task_process.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>

#include "drivers/shared/isolation/capabilities.hpp"
#include "drivers/shared/isolation/init_process.hpp"
#include "drivers/shared/os/linux/oom_score.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

constexpr std::string_view default_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

bool is_program(const std::string& path) {
    struct stat info{};
    return ::stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) &&
           ::access(path.c_str(), X_OK) == 0;
}

std::string_view path_of(const TaskOrder& order) {
    constexpr std::string_view name = "PATH=";
    for (const auto& variable : order.environment) {
        if (variable.starts_with(name)) return std::string_view{variable}.substr(name.size());
    }
    return default_path;
}

// Everything the child needs, made before the fork: what can fail with a message fails here.
struct Preparation {
    std::string program;
    std::vector<char*> arguments;
    std::vector<char*> environment;
    std::optional<UserIds> user;
    std::vector<cpu_set_t> cores;  // as one mask
    Pipe release, failure, out, err;
    std::optional<InitProcess> keeper;
};

char* c_text(const std::string& text) { return const_cast<char*>(text.c_str()); }

std::vector<cpu_set_t> mask_of(const std::vector<std::uint32_t>& cores) {
    if (cores.empty()) return {};
    std::vector<cpu_set_t> mask(cores.back() / CPU_SETSIZE + 1);
    for (const std::uint32_t core : cores) {
        CPU_SET_S(core, mask.size() * sizeof(cpu_set_t), mask.data());
    }
    return mask;
}

Result<Preparation> prepare(const TaskOrder& order) {
    Preparation made;
    if (!order.isolation) {
        auto program = find_command(order);
        if (!program) return tl::unexpected{program.error()};
        made.program = std::move(*program);
    }
    made.arguments.push_back(c_text(order.command));
    for (const auto& argument : order.arguments) made.arguments.push_back(c_text(argument));
    made.arguments.push_back(nullptr);
    for (const auto& variable : order.environment) made.environment.push_back(c_text(variable));
    made.environment.push_back(nullptr);
    made.cores = mask_of(order.cores);
    if (!order.user.empty()) {
        auto user = resolve_user(order.user);
        if (!user) return tl::unexpected{user.error()};
        if (user->user != ::geteuid() && ::geteuid() != 0) {
            return fail(Errc::permission_denied,
                        "user \"" + order.user +
                            "\": only an agent that runs as root can start a "
                            "task as somebody else; remove the user or run the agent as root");
        }
        if (::geteuid() == 0) made.user = std::move(*user);
    }
    for (Pipe* pipe : {&made.release, &made.failure, &made.out, &made.err}) {
        *pipe = make_pipe();
        if (!pipe->reads.valid()) return fail_errno("cannot create", "a pipe", errno);
    }
    // Opening /dev/stdout or /dev/stderr opens the pipe again, which only its owner may do.
    for (const Pipe* pipe : {&made.out, &made.err}) {
        if (made.user) (void)!::fchown(pipe->writes.get(), made.user->user, made.user->group);
    }
    return made;
}

// In the child: says what went wrong, and ends.
[[noreturn]] void give_up_with(const Preparation& made, std::string_view reason) {
    (void)write_fully(made.failure.writes.get(), reason, "");
    ::_exit(127);
}

[[noreturn]] void give_up(const Preparation& made, std::string_view step) {
    give_up_with(made, std::string{step} + ": " + errno_text(errno));
}

void must(const Preparation& made, const Result<void>& done) {
    if (!done) give_up_with(made, done.error().message);
}

void adjust_oom_score(const Preparation& made, std::int64_t score) {
    const UniqueFd file{::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)};
    if (!file.valid() || !write_fully(file.get(), std::to_string(score), "")) {
        give_up(made, "cannot set oom_score_adj to " + std::to_string(score));
    }
}

// Its descendants stay there as well, as long as they do not ask for others themselves.
void keep_to_cores(const Preparation& made) {
    if (made.cores.empty()) return;
    const std::size_t size = made.cores.size() * sizeof(cpu_set_t);
    if (::sched_setaffinity(0, size, made.cores.data()) != 0) {
        give_up(made, "cannot keep the task to its cores");
    }
}

void limit_open_files(const Preparation& made, std::int64_t count) {
    if (count == 0) return;
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = std::min(static_cast<rlim_t>(count), limit.rlim_max);
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) give_up(made, "cannot limit open files");
}

void become(const Preparation& made, const UserIds& user) {
    if (::setgroups(user.groups.size(), user.groups.data()) != 0) give_up(made, "setgroups");
    if (::setgid(user.group) != 0) give_up(made, "setgid");
    if (::setuid(user.user) != 0) give_up(made, "setuid");
}

void redirect_output(const Preparation& made, bool discarded) {
    const UniqueFd nothing{::open("/dev/null", O_RDWR | O_CLOEXEC)};
    if (!nothing.valid()) give_up(made, "cannot open /dev/null");
    const int out = discarded ? nothing.get() : made.out.writes.get();
    const int err = discarded ? nothing.get() : made.err.writes.get();
    if (::dup2(nothing.get(), 0) < 0 || ::dup2(out, 1) < 0 || ::dup2(err, 2) < 0) {
        give_up(made, "cannot redirect standard streams");
    }
}

void reset_signals() {
    // posix_spawn() leaves the C library's two own signals ignored, and signal() refuses them.
    const std::array<std::uint64_t, 4> default_action{};
    for (int number = 1; number < NSIG; ++number)
        ::syscall(SYS_rt_sigaction, number, default_action.data(), nullptr, sizeof(std::uint64_t));
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

std::uint64_t capabilities_of(const TaskOrder& order, const Preparation& made) {
    return made.user->user == 0 ? order.isolation->capabilities_of_root
                                : order.isolation->capabilities_of_others;
}

// From here on the host is out of reach: no descriptor may lead back, and a working directory that
// was reached through one is not in the task's root.
void enter_isolation(const TaskOrder& order, Preparation& made) {
    if (!made.keeper->is_ready()) ::_exit(127);
    must(made, made.keeper->join());
    ::prctl(PR_SET_DUMPABLE, 0);
    must(made, drop_privileges(*made.user, capabilities_of(order, made)));
    const auto kept = static_cast<unsigned>(made.failure.writes.get());
    ::close_range(3, kept - 1, 0);
    ::close_range(kept + 1, ~0U, 0);
}

void enter_directory(const TaskOrder& order, const Preparation& made) {
    if (::chdir(order.directory.c_str()) != 0) {
        give_up(made, "cannot enter working directory " + order.directory);
    }
}

void find_program_inside(const TaskOrder& order, Preparation& made) {
    auto program = find_command(order);
    if (!program) give_up_with(made, program.error().message);
    made.program = std::move(*program);
    must(made, deny_system_calls(capabilities_of(order, made)));
}

[[noreturn]] void run_child(const TaskOrder& order, Preparation& made) {
    made.release.writes.reset();
    made.failure.reads.reset();
    if (::setsid() < 0) give_up(made, "setsid");
    char byte = 0;
    // End of file: the executor is gone or has thought better of it.
    if (::read(made.release.reads.get(), &byte, 1) != 1) ::_exit(127);
    redirect_output(made, order.logs.disabled);
    reset_signals();
    drop_oom_protection();
    if (order.oom_score_adjustment) adjust_oom_score(made, *order.oom_score_adjustment);
    keep_to_cores(made);
    limit_open_files(made, order.open_files);
    if (order.isolation) {
        enter_isolation(order, made);
    } else {
        must(made, join_network(order.network));
        if (made.user) become(made, *made.user);
    }
    // After the change of user, which would clear it: the task must not outlive its executor
    // unseen, since nobody could tell how it ended.
    if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0) give_up(made, "prctl");
    enter_directory(order, made);
    if (order.isolation) find_program_inside(order, made);
    ::execve(made.program.c_str(), made.arguments.data(), made.environment.data());
    give_up(made, "cannot execute " + made.program);
}

}  // namespace

Result<std::string> find_command(const TaskOrder& order) {
    const std::string& command = order.command;
    const std::string remedy =
        "; give an absolute path, a path inside the task directory or a name in PATH";
    if (command.starts_with('/')) {
        if (is_program(command)) return command;
        return fail(Errc::not_found, "command \"" + command + "\" is not an executable file");
    }
    const std::string root = order.isolation ? "" : order.task_dir;
    for (const auto& beside : {root + "/local/" + command, root + "/" + command}) {
        if (is_program(beside)) return beside;
    }
    std::string_view path = path_of(order);
    const std::string searched{path};
    while (!path.empty() && command.find('/') == std::string::npos) {
        const std::size_t colon = std::min(path.find(':'), path.size());
        const std::string candidate = std::string{path.substr(0, colon)} + "/" + command;
        if (candidate.starts_with('/') && is_program(candidate)) return candidate;
        path.remove_prefix(std::min(colon + 1, path.size()));
    }
    return fail(Errc::not_found, "command \"" + command + "\" was found neither in " +
                                     (root.empty() ? "/" : root) + " nor in PATH (" + searched +
                                     ")" + remedy);
}

Result<TaskProcess> fork_task(const TaskOrder& order) {
    auto made = prepare(order);
    if (!made) return tl::unexpected{made.error()};
    if (order.isolation) {
        auto keeper = InitProcess::start(*order.isolation, *made->user, order.network,
                                         made->failure.writes.get());
        if (!keeper) return tl::unexpected{keeper.error()};
        made->keeper = std::move(*keeper);
    }
    const pid_t pid = ::fork();
    if (pid < 0) return fail_errno("cannot fork for", order.command, errno);
    if (pid == 0) run_child(order, *made);
    if (made->keeper) {
        if (auto finished = made->keeper->finish(); !finished) {
            return tl::unexpected{finished.error()};
        }
    }
    TaskProcess task;
    task.pid = pid;
    task.release = std::move(made->release.writes);
    task.failure = std::move(made->failure.reads);
    if (!order.logs.disabled) {
        task.out = std::move(made->out.reads);
        task.err = std::move(made->err.reads);
    }
    return task;
}

Result<void> release_task(TaskProcess& task, const TaskOrder& order) {
    const std::string_view go = "x";
    if (auto released = write_fully(task.release.get(), go, "the task's release"); !released) {
        return released;
    }
    task.release.reset();
    std::string reason;
    std::array<char, 1024> buffer;
    while (true) {
        const ssize_t count = ::read(task.failure.get(), buffer.data(), buffer.size());
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) break;
        reason.append(buffer.data(), static_cast<std::size_t>(count));
    }
    task.failure.reset();
    if (reason.empty()) return {};
    return fail(Errc::invalid_argument, "task \"" + order.task + "\": " + reason);
}

}  // namespace drover::drivers
