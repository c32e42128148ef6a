#include "tests/e2e/harness/first_process.hpp"

#include <fcntl.h>
#include <linux/close_range.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace drover::agent::hosts {
namespace {

constexpr int namespaces = CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWUTS;

[[noreturn]] void throw_errno(const std::string& what, int error) {
    throw std::runtime_error{what + ": " + std::strerror(error)};
}

bool write_file(const char* path, const char* text) noexcept {
    const int file = ::open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    const auto size = static_cast<ssize_t>(std::strlen(text));
    const bool written = file >= 0 && ::write(file, text, static_cast<std::size_t>(size)) == size;
    ::close(file);
    return written;
}

// Remounts /sys, which shows the network namespace of the process that mounted it. The cgroup
// mounts below it are preserved.
bool mount_sys() noexcept {
    constexpr const char* groups = "/sys/fs/cgroup";
    const int kept =
        ::open_tree(AT_FDCWD, groups, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
    if (::mount("sysfs", "/sys", "sysfs", 0, nullptr) != 0) return false;
    if (kept >= 0) (void)::move_mount(kept, "", AT_FDCWD, groups, MOVE_MOUNT_F_EMPTY_PATH);
    ::close(kept);
    return true;
}

bool mount_all() noexcept {
    return ::mount("", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 && mount_sys() &&
           ::mount("proc", "/proc", "proc", 0, nullptr) == 0 &&
           ::mount("tmpfs", "/run", "tmpfs", 0, "mode=0755") == 0 &&
           write_file("/run/hosts", "127.0.0.1 localhost\n") &&
           ::mount("/run/hosts", "/etc/hosts", nullptr, MS_BIND, nullptr) == 0;
}

// Disables duplicate address detection, so that new addresses are usable at once, and announces new
// addresses to neighbours.
bool set_up_network() noexcept {
    return write_file("/proc/sys/net/ipv6/conf/default/accept_dad", "0") &&
           write_file("/proc/sys/net/ipv6/conf/default/ndisc_notify", "1") &&
           write_file("/proc/sys/net/ipv4/conf/default/arp_notify", "1");
}

// The main function of the init process. It makes only system calls, because another thread may
// have held the allocator's lock during the fork.
[[noreturn]] void init_main(const char* name, int ready) noexcept {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::signal(SIGCHLD, SIG_IGN);  // reaps orphaned processes automatically
    const bool done =
        ::sethostname(name, std::strlen(name)) == 0 && mount_all() && set_up_network();
    const int error = done ? 0 : errno;
    if (::write(ready, &error, sizeof error) != sizeof error || !done) ::_exit(1);
    ::close_range(0, ~0U, 0);
    while (true) ::pause();
}

pid_t start(const std::string& name) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) throw_errno("pipe", errno);
    const UniqueFd reading{ends[0]};
    pid_t pid = -1;
    {
        const UniqueFd writing{ends[1]};
        pid = static_cast<pid_t>(
            ::syscall(SYS_clone, namespaces | SIGCHLD, nullptr, nullptr, nullptr, nullptr));
        if (pid == 0) init_main(name.c_str(), writing.get());
        if (pid < 0) throw_errno("no namespaces for the host " + name, errno);
    }
    int error = 0;
    if (::read(reading.get(), &error, sizeof error) == sizeof error && error == 0) return pid;
    ::waitpid(pid, nullptr, 0);
    throw_errno("the host " + name + " cannot be furnished", error);
}

int handle_of(pid_t pid) {
    const auto handle = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
    if (handle < 0) throw_errno("pidfd_open", errno);
    return handle;
}

}  // namespace

InitProcess::InitProcess(const std::string& host_name)
    : pid_{start(host_name)}, handle_{handle_of(pid_)} {}

InitProcess::~InitProcess() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
}

std::filesystem::path InitProcess::host_path(const std::filesystem::path& file) const {
    return "/proc/" + std::to_string(pid_) + "/root" + file.string();
}

bool InitProcess::enter(int parts) const noexcept { return ::setns(handle_.get(), parts) == 0; }

PidNamespaceScope::PidNamespaceScope(const InitProcess* host)
    : own_{host == nullptr ? -1 : ::open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC)} {
    if (host != nullptr && ::setns(host->handle_.get(), CLONE_NEWPID) != 0)
        throw_errno("the host has ended", errno);
}

PidNamespaceScope::~PidNamespaceScope() {
    if (own_.get() >= 0) ::setns(own_.get(), CLONE_NEWPID);
}

}  // namespace drover::agent::hosts
