#include "drivers/shared/isolation/init_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "drivers/shared/isolation/capabilities.hpp"
#include "drivers/shared/isolation/chroot.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

// Uses the raw system call, because glibc's pidfd header does not link from C++ on Debian 12.
UniqueFd open_process(pid_t pid) {
    return UniqueFd{static_cast<int>(::syscall(SYS_pidfd_open, pid, 0))};
}

int namespace_flags_of(const Isolation& isolation) {
    return CLONE_NEWNS | CLONE_NEWUTS | (isolation.shares_host_memory ? 0 : CLONE_NEWIPC);
}

// Makes this process die with the executor. A change of user clears PR_SET_PDEATHSIG, and the
// executor may have exited before the flag was set, so this also checks the executor's pidfd.
void die_with(const UniqueFd& executor) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    pollfd ended{executor.get(), POLLIN, 0};
    if (::poll(&ended, 1, 0) != 0) ::_exit(1);
}

Result<void> set_up_namespaces(const Isolation& isolation, const std::string& network) {
    if (auto joined = join_network(network); !joined) return joined;
    ::umask(022);  // the task must be able to traverse the mount points created here
    TaskRoot root{isolation};
    if (auto gathered = root.gather(); !gathered) return gathered;
    if (::unshare(namespace_flags_of(isolation)) != 0)
        return fail_errno("cannot make", "namespaces", errno);
    const std::string& name = isolation.hostname;
    if (!name.empty() && ::sethostname(name.c_str(), name.size()) != 0) {
        return fail_errno("cannot set the task's host name", name, errno);
    }
    return root.enter();
}

struct Ends {
    int failure;
    int ready;
};

[[noreturn]] void run_init(const Isolation& isolation, const UserIds& user,
                           const std::string& network, const UniqueFd& executor, Ends ends) {
    die_with(executor);
    // Keep the task from inspecting this process or its executable.
    ::prctl(PR_SET_DUMPABLE, 0);
    ::signal(SIGCHLD, SIG_IGN);  // the kernel then reaps orphaned processes
    const auto prepared =
        set_up_namespaces(isolation, network).and_then([&] { return drop_privileges(user, 0); });
    die_with(executor);
    if (prepared) {
        (void)write_fully(ends.ready, "x", "");
    } else {
        (void)write_fully(ends.failure, prepared.error().message, "");
    }
    ::close_range(0, ~0U, 0);
    while (true) ::pause();
}

}  // namespace

Result<void> join_network(const std::string& path) {
    if (path.empty()) return {};
    const UniqueFd network{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    if (network.valid() && ::setns(network.get(), CLONE_NEWNET) == 0) return {};
    return fail_errno("cannot join the allocation's network", path, errno);
}

Result<InitProcess> InitProcess::start(const Isolation& isolation, const UserIds& user,
                                       const std::string& network, int failure) {
    InitProcess init;
    init.namespaces_ = namespace_flags_of(isolation) | (network.empty() ? 0 : CLONE_NEWNET);
    const UniqueFd executor = open_process(::getpid());
    Pipe ready = make_pipe();
    if (!executor.valid() || !ready.reads.valid()) {
        return fail_errno("cannot prepare", "the task's namespaces", errno);
    }
    init.ready_ = std::move(ready.reads);
    if (!isolation.sees_host_processes) {
        init.own_processes_ = UniqueFd{::open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC)};
        if (!init.own_processes_.valid() || ::unshare(CLONE_NEWPID) != 0) {
            return fail_errno("cannot make", "a PID namespace", errno);
        }
    }
    const pid_t pid = ::fork();
    if (pid < 0) return fail_errno("cannot fork for", "the task's namespaces", errno);
    if (pid == 0) run_init(isolation, user, network, executor, {failure, ready.writes.get()});
    init.process_ = open_process(pid);
    if (!init.process_.valid()) return fail_errno("cannot watch", "the task's keeper", errno);
    return init;
}

Result<void> InitProcess::finish() {
    if (!own_processes_.valid() || ::setns(own_processes_.get(), CLONE_NEWPID) == 0) return {};
    return fail_errno("cannot return to", "the executor's PID namespace", errno);
}

bool InitProcess::is_ready() {
    char byte = 0;
    return ::read(ready_.get(), &byte, 1) == 1;
}

Result<void> InitProcess::join() {
    if (::setns(process_.get(), namespaces_) == 0) return {};
    return fail_errno("cannot enter", "the task's namespaces", errno);
}

}  // namespace drover::drivers
