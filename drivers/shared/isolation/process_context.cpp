#include "drivers/shared/isolation/process_context.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t cores_max = 8192;
constexpr std::size_t proc_file_max = std::size_t{8} << 20;
constexpr std::string_view groups_root = "/sys/fs/cgroup";

bool are_same(const std::string& one, const std::string& other) {
    struct stat first{}, second{};
    return ::stat(one.c_str(), &first) == 0 && ::stat(other.c_str(), &second) == 0 &&
           first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

// Maps the line "4:cpu,cpuacct:/a/b" to "/sys/fs/cgroup/cpu,cpuacct/a/b". A line "0::/a/b" belongs
// to cgroup v2, which may be mounted alongside v1.
std::string folder_of(const std::string& line) {
    const std::size_t first = line.find(':');
    const std::size_t second = first == std::string::npos ? first : line.find(':', first + 1);
    if (second == std::string::npos) return {};
    std::string hierarchy = line.substr(first + 1, second - first - 1);
    if (hierarchy.starts_with("name=")) hierarchy.erase(0, 5);
    std::string folder{groups_root};
    const bool both = ::access((folder + "/cgroup.controllers").c_str(), F_OK) != 0;
    if (hierarchy.empty() && both) hierarchy = "unified";
    if (!hierarchy.empty()) folder += "/" + hierarchy;
    return folder + line.substr(second + 1);
}

std::vector<std::string> groups_of(const std::string& proc) {
    return split<std::string>(read_file(proc + "/cgroup", proc_file_max).value_or(""), '\n',
                              EmptyParts::skip);
}

}  // namespace

Result<ProcessContext> ProcessContext::of(const ProcessId& process) {
    const auto alive = watch_process(process);
    if (!alive) return tl::unexpected{alive.error()};
    const std::string proc = "/proc/" + std::to_string(process.pid);
    ProcessContext found;
    const auto status = read_file(proc + "/status", proc_file_max);
    if (!status) return tl::unexpected{status.error()};
    auto credentials = Credentials::parse(*status);
    if (!credentials) return tl::unexpected{credentials.error()};
    found.credentials_ = std::move(*credentials);
    const auto own = read_file("/proc/self/status", proc_file_max).and_then(Credentials::parse);
    if (own) found.own_filters_ = own->system_call_filters;
    found.read_limits(process.pid);
    const auto environment = read_file(proc + "/environ", proc_file_max);
    if (!environment) return tl::unexpected{environment.error()};
    found.environment_ = split<std::string>(*environment, '\0', EmptyParts::skip);
    constexpr int folder = O_PATH | O_DIRECTORY | O_CLOEXEC;
    if (!are_same(proc + "/root", "/") || !are_same(proc + "/ns/mnt", "/proc/self/ns/mnt")) {
        found.root_.reset(::open((proc + "/root").c_str(), folder));
        if (!found.root_.valid()) return fail_errno("cannot open", proc + "/root", errno);
    }
    found.directory_.reset(::open((proc + "/cwd").c_str(), folder));
    if (!found.directory_.valid()) return fail_errno("cannot open", proc + "/cwd", errno);
    if (auto done = found.find_namespaces(proc); !done) return tl::unexpected{done.error()};
    if (auto done = found.find_control_groups(proc); !done) return tl::unexpected{done.error()};
    // If the process is still alive, its PID was not reused while /proc was being read.
    if (!is_alive(process)) return fail(Errc::not_found, "the task has ended");
    return found;
}

Result<void> ProcessContext::find_namespaces(const std::string& proc) {
    // Enter the user namespace first, because it grants the permission to enter the others.
    constexpr std::pair<int, const char*> kinds[]{
        {CLONE_NEWUSER, "user"}, {CLONE_NEWCGROUP, "cgroup"}, {CLONE_NEWIPC, "ipc"},
        {CLONE_NEWUTS, "uts"},   {CLONE_NEWNET, "net"},       {CLONE_NEWPID, "pid"},
        {CLONE_NEWNS, "mnt"}};
    for (const auto& [kind, name] : kinds) {
        const std::string path = proc + "/ns/" + name;
        if (are_same(path, std::string{"/proc/self/ns/"} + name)) continue;
        UniqueFd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
        if (!file.valid() && errno == ENOENT) continue;  // the kernel lacks this namespace type
        if (!file.valid()) return fail_errno("cannot open", path, errno);
        namespaces_.push_back({kind, name, std::move(file)});
    }
    return {};
}

Result<void> ProcessContext::find_control_groups(const std::string& proc) {
    const auto ours = groups_of("/proc/self");
    for (const std::string& line : groups_of(proc)) {
        if (std::find(ours.begin(), ours.end(), line) != ours.end()) continue;
        const std::string path = folder_of(line) + "/cgroup.procs";
        UniqueFd file{::open(path.c_str(), O_WRONLY | O_CLOEXEC)};
        if (!file.valid() && errno == ENOENT) continue;  // the hierarchy is not mounted
        if (!file.valid()) return fail_errno("cannot join the task's control group", path, errno);
        control_groups_.emplace_back(path, std::move(file));
    }
    return {};
}

Result<void> ProcessContext::join_pid_namespace() const {
    for (const Space& space : namespaces_) {
        if (space.kind == CLONE_NEWPID && ::setns(space.file.get(), space.kind) != 0)
            return fail_errno("cannot enter", "the task's pid namespace", errno);
    }
    return {};
}

void ProcessContext::read_limits(pid_t pid) {
    for (int kind = 0; kind < static_cast<int>(RLIM_NLIMITS); ++kind) {
        rlimit limit{};
        if (::prlimit(pid, static_cast<__rlimit_resource>(kind), nullptr, &limit) == 0)
            limits_.emplace_back(kind, limit);
    }
    cores_.resize(cores_max / CPU_SETSIZE);
    if (::sched_getaffinity(pid, cores_.size() * sizeof(cpu_set_t), cores_.data()) != 0)
        cores_.clear();
    errno = 0;
    const int niceness = ::getpriority(PRIO_PROCESS, static_cast<id_t>(pid));
    if (errno == 0) niceness_ = niceness;
    oom_score_ = read_file("/proc/" + std::to_string(pid) + "/oom_score_adj", 64).value_or("");
}

Result<void> ProcessContext::adopt_limits() const {
    for (const auto& [kind, limit] : limits_) {
        if (::setrlimit(static_cast<__rlimit_resource>(kind), &limit) != 0)
            return fail_errno("cannot take over the task's limit", std::to_string(kind), errno);
    }
    // CPU affinity, niceness and OOM score are not security limits, so failures are ignored.
    if (!cores_.empty())
        (void)::sched_setaffinity(0, cores_.size() * sizeof(cpu_set_t), cores_.data());
    if (niceness_) (void)::setpriority(PRIO_PROCESS, 0, *niceness_);
    const UniqueFd own{::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)};
    if (own.valid() && !oom_score_.empty()) (void)write_fully(own.get(), oom_score_, "");
    return {};
}

Result<void> ProcessContext::enter() const {
    if (auto limited = adopt_limits(); !limited) return limited;
    for (const auto& [path, file] : control_groups_) {
        if (auto joined = write_fully(file.get(), "0", path); !joined) return joined;
    }
    for (const Space& space : namespaces_) {
        if (space.kind != CLONE_NEWPID && ::setns(space.file.get(), space.kind) != 0)
            return fail_errno("cannot enter", "the task's " + space.name + " namespace", errno);
    }
    if (root_.valid() && (::fchdir(root_.get()) != 0 || ::chroot(".") != 0))
        return fail_errno("cannot enter", "the task's root", errno);
    if (::fchdir(directory_.get()) != 0)
        return fail_errno("cannot enter", "the task's working directory", errno);
    ::umask(credentials_.umask);
    return {};
}

}  // namespace drover::drivers
