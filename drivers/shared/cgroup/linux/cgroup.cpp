#include "drivers/shared/cgroup/cgroup.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <sstream>

#include "drivers/shared/cgroup/cpuset.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

constexpr auto kill_timeout = std::chrono::seconds{5};

// Returns the number that follows `word` in a file with lines such as "oom_kill 3".
std::uint64_t number_after(const std::string& path, const std::string& word) {
    std::istringstream lines{read_file(path, 1U << 20U).value_or("")};
    std::string name;
    std::uint64_t number = 0;
    while (lines >> name >> number) {
        if (name == word) return number;
    }
    return 0;
}

// Tasks without reserved cores all use the "share" cgroup.
bool is_shared(const std::string& folder) { return folder.ends_with("/share"); }

bool has(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// Returns the cgroup and all child cgroups that the task has created, parents first.
std::vector<std::string> with_inner(const std::string& folder) {
    std::vector<std::string> found{folder};
    for (std::size_t i = 0; i < found.size(); ++i) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{found[i], error}) {
            if (entry.is_directory(error)) found.push_back(entry.path().string());
        }
    }
    return found;
}

}  // namespace

std::string Cgroup::file(const std::string& name) const {
    for (const auto& folder : folders_) {
        if (has(folder + "/" + name)) return folder + "/" + name;
    }
    return {};
}

Result<void> Cgroup::take(pid_t process) const {
    for (const auto& folder : folders_) {
        if (auto taken = write_value(folder, "cgroup.procs", std::to_string(process)); !taken) {
            return taken;
        }
    }
    return {};
}

std::vector<pid_t> Cgroup::processes() const {
    std::vector<pid_t> found;
    const auto own = std::ranges::find_if_not(folders_, is_shared);
    if (own == folders_.end()) return found;
    for (const auto& folder : with_inner(*own)) {
        std::istringstream lines{read_file(folder + "/cgroup.procs", 16U << 20U).value_or("")};
        for (pid_t one = 0; lines >> one;) found.push_back(one);
    }
    return found;
}

std::uint64_t Cgroup::out_of_memory_kills() const {
    const std::string events = file("memory.events");
    return number_after(events.empty() ? file("memory.oom_control") : events, "oom_kill");
}

CgroupUsage Cgroup::use() const {
    CgroupUsage use;
    const std::string cpu = file("cpu.stat");
    const std::string memory = file("memory.stat");
    use.throttled_periods = number_after(cpu, "nr_throttled");
    if (const std::string used = file("cpuacct.usage"); !used.empty()) {
        use.cpu_nanoseconds = static_cast<std::uint64_t>(number_in(used));
        use.throttled_nanoseconds = number_after(cpu, "throttled_time");
        use.memory = static_cast<std::uint64_t>(number_in(file("memory.usage_in_bytes")));
        use.memory_max = static_cast<std::uint64_t>(number_in(file("memory.max_usage_in_bytes")));
        use.cache = number_after(memory, "cache");
        use.swap = number_after(memory, "swap");
        return use;
    }
    use.cpu_nanoseconds = number_after(cpu, "usage_usec") * 1000;
    use.throttled_nanoseconds = number_after(cpu, "throttled_usec") * 1000;
    use.memory = static_cast<std::uint64_t>(number_in(file("memory.current")));
    use.memory_max = static_cast<std::uint64_t>(number_in(file("memory.peak")));
    use.cache = number_after(memory, "file");
    use.swap = static_cast<std::uint64_t>(number_in(file("memory.swap.current")));
    return use;
}

void Cgroup::kill() const {
    const auto give_up = std::chrono::steady_clock::now() + kill_timeout;
    const std::string freezer = file("freezer.state");
    const std::string killer = file("cgroup.kill");
    while (std::chrono::steady_clock::now() < give_up) {
        const auto running = processes();
        if (running.empty()) return;
        // Freeze the cgroup first, so that its processes cannot fork while they are being killed.
        if (!freezer.empty()) {
            const std::string folder = freezer.substr(0, freezer.rfind('/'));
            (void)write_value(folder, "freezer.state", "FROZEN");
            for (const pid_t one : processes()) ::kill(one, SIGKILL);
            (void)write_value(folder, "freezer.state", "THAWED");
        } else if (!killer.empty()) {
            (void)write_value(killer.substr(0, killer.rfind('/')), "cgroup.kill", "1");
        } else {
            for (const pid_t one : running) ::kill(one, SIGKILL);
        }
        ::poll(nullptr, 0, 2);
    }
}

void Cgroup::remove() const {
    for (const auto& folder : folders_) {
        if (is_shared(folder)) continue;
        auto all = with_inner(folder);
        for (; !all.empty(); all.pop_back()) {
            // A process that has just exited keeps its cgroup busy for a moment.
            for (int i = 0; i < 100 && ::rmdir(all.back().c_str()) != 0 && errno == EBUSY; ++i) {
                ::poll(nullptr, 0, 5);
            }
        }
        if (const auto at = folder.find("/reserve/"); at != std::string::npos) {
            CpusetPartition{folder.substr(0, at)}.settle();
        }
    }
}

std::optional<Cgroup> cgroup_of(pid_t process) {
    const auto lines_of = [](const std::string& who) {
        return read_file("/proc/" + who + "/cgroup", 65536).value_or("");
    };
    const std::string text = lines_of(std::to_string(process));
    const std::string root = "/sys/fs/cgroup";
    std::vector<std::string> folders;
    for (const auto& [controller, group] : groups_in(text)) {
        if (controller == "memory" || controller.empty() || controller.starts_with("cpu")) {
            const std::string folder = root + (controller.empty() ? "" : "/" + controller) + group;
            if (has(folder + "/memory.stat") || has(folder + "/cpu.stat") ||
                has(folder + "/cpuacct.usage")) {
                folders.push_back(folder);
            }
        }
    }
    const bool own = !folders.empty() && text != lines_of("self");
    return own ? std::optional{Cgroup{std::move(folders)}} : std::nullopt;
}

}  // namespace drover::drivers
