#include "agent/migration/nomad_processes.hpp"

#include <filesystem>

#include "engine/base/strings.hpp"
#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {
namespace {

std::filesystem::path proc_of(std::int64_t pid) { return "/proc/" + std::to_string(pid); }

bool runs_command(std::int64_t pid, std::string_view command) {
    const std::string line =
        drivers::read_file(proc_of(pid) / "cmdline", std::size_t{1} << 20).value_or("");
    const auto words = split(line, '\0');
    return words.size() > 1 && words[1] == command;
}

// The kernel lists the path even if a cleaner of temporary files has removed it.
bool listens_at(std::int64_t pid, const std::string& socket) {
    const auto sockets = drivers::read_file(proc_of(pid) / "net/unix", std::size_t{64} << 20);
    return sockets && sockets->contains(" " + socket + "\n");
}

drivers::AdoptedTask::Helper find_helper(const migration::NomadHelper& recorded,
                                         const char* command) {
    const auto process = drivers::identify(static_cast<pid_t>(recorded.pid));
    if (!process || !runs_command(recorded.pid, command) ||
        !listens_at(recorded.pid, recorded.socket))
        return {};
    return {*process, recorded.socket};
}

}  // namespace

void find_processes(const migration::NomadTask& recorded, const std::string& allocation,
                    drivers::AdoptedTask& task) {
    task.executor = find_helper(recorded.executor, "executor");
    task.container_logger = find_helper(recorded.container_logger, "docker_logger");
    task.log_monitor = find_helper(recorded.log_monitor, "logmon");
    const auto pid = static_cast<pid_t>(recorded.pid);
    const auto process = drivers::identify(pid);
    const auto stat = drivers::process_stat(pid);
    const bool is_child = stat && stat->parent != 0 && stat->parent == task.executor.process.pid;
    if (process && (is_child || drivers::was_started_with(pid, "NOMAD_ALLOC_ID=" + allocation)))
        task.process = *process;
}

std::optional<pid_t> find_nomad_client() {
    std::error_code ignored;
    for (const pid_t pid : drivers::every_process()) {
        if (drivers::read_file(proc_of(pid) / "comm", 64) != "nomad\n" ||
            !runs_command(pid, "agent") ||
            !std::filesystem::equivalent(proc_of(pid) / "ns/net", "/proc/self/ns/net", ignored))
            continue;
        for (const std::string& name :
             os::names_in(proc_of(pid) / "fd").value_or(std::vector<std::string>{})) {
            if (std::filesystem::read_symlink(proc_of(pid) / "fd" / name, ignored).filename() ==
                "state.db")
                return pid;
        }
    }
    return std::nullopt;
}

}  // namespace drover::agent
