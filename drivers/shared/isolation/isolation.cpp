#include "drivers/shared/isolation/isolation.hpp"

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

#include "io/os/files/posix.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

void add_mounts(Record& record, const std::string& kind, const std::vector<TaskMount>& mounts) {
    for (const TaskMount& mount : mounts) {
        record.add(kind + "_source", mount.source);
        record.add(kind + "_target", mount.target);
        record.add(kind + "_read_only", std::int64_t{mount.read_only ? 1 : 0});
        record.add(kind + "_propagation", mount.propagation);
    }
}

Result<std::vector<TaskMount>> mounts_of(const Record& record, const std::string& kind) {
    const auto sources = record.all(kind + "_source");
    const auto targets = record.all(kind + "_target");
    const auto read_only = record.all(kind + "_read_only");
    const auto propagation = record.all(kind + "_propagation");
    if (targets.size() != sources.size() || read_only.size() != sources.size() ||
        propagation.size() != sources.size()) {
        return fail(Errc::corrupt, "order: a " + kind + " lacks its source, target or access");
    }
    std::vector<TaskMount> mounts;
    for (std::size_t i = 0; i < sources.size(); ++i) {
        mounts.push_back({sources[i], targets[i], read_only[i] != "0", propagation[i]});
    }
    return mounts;
}

Result<void> try_namespaces() {
    if (::geteuid() != 0) {
        return fail(Errc::permission_denied, "the agent does not run as root");
    }
    const pid_t probe = ::fork();
    if (probe < 0) return fail_errno("cannot start", "a process", errno);
    if (probe == 0) {
        constexpr int all = CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS;
        ::_exit(::unshare(all) == 0 ? 0 : errno);
    }
    const int status = wait_for_child(probe);
    const int error = WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
    if (error == 0) return {};
    return fail(Errc::permission_denied,
                "the agent may not make namespaces here: " + errno_text(error));
}

}  // namespace

void Isolation::add_to(Record& record) const {
    record.add("isolated", std::int64_t{1});
    record.add("isolated_task_dir", task_dir);
    record.add("isolated_alloc_dir", alloc_dir);
    add_mounts(record, "host_path", host_paths);
    add_mounts(record, "volume", volumes);
    record.add("hostname", hostname);
    record.add("hosts_file", hosts_file);
    record.add("resolv_conf", resolv_conf);
    record.add("capabilities_of_root", static_cast<std::int64_t>(capabilities_of_root));
    record.add("capabilities_of_others", static_cast<std::int64_t>(capabilities_of_others));
    record.add("sees_host_processes", std::int64_t{sees_host_processes ? 1 : 0});
    record.add("shares_host_memory", std::int64_t{shares_host_memory ? 1 : 0});
    record.add("pivots", std::int64_t{pivots ? 1 : 0});
}

Result<Isolation> Isolation::read_from(const Record& record) {
    Isolation read;
    read.task_dir = record.text("isolated_task_dir");
    read.alloc_dir = record.text("isolated_alloc_dir");
    auto host_paths = mounts_of(record, "host_path");
    if (!host_paths) return tl::unexpected{host_paths.error()};
    read.host_paths = std::move(*host_paths);
    auto volumes = mounts_of(record, "volume");
    if (!volumes) return tl::unexpected{volumes.error()};
    read.volumes = std::move(*volumes);
    read.hostname = record.text("hostname");
    read.hosts_file = record.text("hosts_file");
    read.resolv_conf = record.text("resolv_conf");
    read.capabilities_of_root = static_cast<std::uint64_t>(record.number("capabilities_of_root"));
    read.capabilities_of_others =
        static_cast<std::uint64_t>(record.number("capabilities_of_others"));
    read.sees_host_processes = record.number("sees_host_processes") != 0;
    read.shares_host_memory = record.number("shares_host_memory") != 0;
    read.pivots = record.number("pivots") != 0;
    return read;
}

Result<void> can_isolate() {
    static const Result<void> possible = try_namespaces();  // the agent's privileges never change
    return possible;
}

}  // namespace drover::drivers
