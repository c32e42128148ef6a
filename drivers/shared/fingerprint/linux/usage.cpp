#include "drivers/shared/fingerprint/usage.hpp"

#include <unistd.h>

#include <charconv>
#include <chrono>
#include <filesystem>
#include <set>
#include <thread>

#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "drivers/shared/fingerprint/machine.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t proc_file_max = std::size_t{16} << 20;

std::string proc(const std::string& path) {
    return read_file("/proc/" + path, proc_file_max).value_or(std::string{});
}

std::vector<std::string_view> words_of(std::string_view line) {
    std::vector<std::string_view> words;
    while (!line.empty()) {
        const std::size_t begin = std::min(line.find_first_not_of(" \t"), line.size());
        line.remove_prefix(begin);
        const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
        if (end > 0) words.push_back(line.substr(0, end));
        line.remove_prefix(end);
    }
    return words;
}

template <class Visit>
void each_line(std::string_view text, Visit visit) {
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        visit(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
}

std::uint64_t number_of(std::string_view digits) {
    std::uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
}

// Nanoseconds on a processor, of all threads. Finer than the ticks of /proc/<pid>/stat.
std::uint64_t cpu_nanoseconds(pid_t pid) {
    std::uint64_t sum = 0;
    std::error_code error;
    const std::string threads = "/proc/" + std::to_string(pid) + "/task";
    for (const auto& thread : std::filesystem::directory_iterator{threads, error}) {
        const auto line = read_file(thread.path().string() + "/schedstat", 4096);
        if (line) sum += number_of(line->substr(0, line->find(' ')));
    }
    return sum;
}

// From 0 to 1. Where no tick of the clock fell between the two, the process's whole life counts.
double part_in_kernel(const ProcessStat& before, const ProcessStat& after) {
    const auto sum = [](const ProcessStat& stat) { return stat.user_ticks + stat.system_ticks; };
    const ProcessStat from = sum(after) > sum(before) ? before : ProcessStat{};
    return percent_gained(from.system_ticks, after.system_ticks, sum(after) - sum(from)) / 100;
}

struct Resident {
    std::uint64_t all = 0;     // bytes
    std::uint64_t shared = 0;  // the part that files and shared memory back
};

Resident resident_bytes(pid_t pid) {
    const auto words = proc(std::to_string(pid) + "/statm");
    const auto fields = words_of(words);
    static const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    if (fields.size() < 3) return {};
    const std::uint64_t all = number_of(fields[1]) * page;
    return {all, std::min(all, number_of(fields[2]) * page)};
}

// The anonymous memory of a control group, in version 1 or 2; 0 if the kernel has counted none yet.
std::uint64_t anonymous_bytes(const Cgroup& group) {
    std::uint64_t bytes = 0;
    each_line(read_file(group.file("memory.stat"), proc_file_max).value_or(""),
              [&](std::string_view line) {
                  const auto words = words_of(line);
                  if (words.size() == 2 && (words[0] == "total_rss" || words[0] == "anon"))
                      bytes = number_of(words[1]);
              });
    return bytes;
}

// The sum of the processes' RSS would count the pages that they share once for each of them.
struct TaskResident {
    std::uint64_t of_group = 0;
    std::uint64_t unshared = 0;
    std::uint64_t shared_max = 0;

    void add(const Resident& process) {
        unshared += process.all - process.shared;
        shared_max = std::max(shared_max, process.shared);
    }
    // A task that has no control group of its own may be in one with other processes.
    [[nodiscard]] std::uint64_t bytes() const {
        return of_group == 0 ? unshared + shared_max : std::min(of_group, unshared + shared_max);
    }
};

// The value of a variable in the environment that a process was started with.
std::string variable_of(const std::string& environment, const std::string& name) {
    const std::string start = name + "=";
    std::size_t at = environment.starts_with(start) ? 0 : environment.find('\0' + start);
    if (at == std::string::npos) return {};
    if (at > 0 || !environment.starts_with(start)) ++at;
    at += start.size();
    return environment.substr(at, environment.find('\0', at) - at);
}

std::map<pid_t, std::string> processes_of(const std::string& alloc_id, const MainProcesses& main) {
    std::map<pid_t, std::string> tasks = main;
    std::map<pid_t, std::vector<pid_t>> children;
    for (const pid_t pid : every_process()) {
        if (const auto stat = process_stat(pid)) children[stat->parent].push_back(pid);
        const std::string environment = proc(std::to_string(pid) + "/environ");
        if (variable_of(environment, "NOMAD_ALLOC_ID") != alloc_id) continue;
        const std::string task = variable_of(environment, "NOMAD_TASK_NAME");
        if (!task.empty()) tasks.emplace(pid, task);
    }
    for (auto waiting = tasks; !waiting.empty();) {
        const auto parent = waiting.extract(waiting.begin());
        for (const pid_t child : children[parent.key()]) {
            if (tasks.emplace(child, parent.mapped()).second) waiting[child] = parent.mapped();
        }
    }
    return tasks;
}

}  // namespace

MemoryUse parse_meminfo(std::string_view text) {
    MemoryUse memory;
    std::uint64_t reclaimable = 0;
    each_line(text, [&](std::string_view line) {
        const auto words = words_of(line);
        if (words.size() < 2) return;
        const std::uint64_t bytes = number_of(words[1]) * 1024;
        if (words[0] == "MemTotal:") memory.total = bytes;
        if (words[0] == "MemFree:") memory.free = bytes;
        if (words[0] == "MemAvailable:") memory.available = bytes;
        if (words[0] == "Buffers:" || words[0] == "Cached:" || words[0] == "SReclaimable:")
            reclaimable += bytes;
    });
    memory.used = memory.total - std::min(memory.total, memory.free + reclaimable);
    return memory;
}

std::vector<CoreTicks> parse_core_ticks(std::string_view text) {
    std::vector<CoreTicks> cores;
    each_line(text, [&](std::string_view line) {
        const auto words = words_of(line);
        if (words.size() < 8 || !words[0].starts_with("cpu") || words[0] == "cpu") return;
        // user nice system idle iowait irq softirq, as proc(5) lists them
        cores.push_back({std::string{words[0]}, number_of(words[1]) + number_of(words[2]),
                         number_of(words[3]) + number_of(words[6]) + number_of(words[7]),
                         number_of(words[4]) + number_of(words[5])});
    });
    return cores;
}

std::vector<DiskUse> disk_uses() {
    std::vector<DiskUse> found;
    std::set<std::string> seen;
    each_line(proc("self/mounts"), [&](std::string_view line) {
        const auto words = words_of(line);
        if (words.size() < 2 || !words[0].starts_with("/dev/")) return;
        if (!seen.emplace(words[0]).second) return;
        auto disk = measure_disk(std::string{words[1]});
        if (!disk) return;
        disk->device = words[0];
        found.push_back(std::move(*disk));
    });
    return found;
}

MemoryUse memory_use() { return parse_meminfo(proc("meminfo")); }

std::vector<CoreTicks> core_ticks() { return parse_core_ticks(proc("stat")); }

std::uint64_t uptime_seconds() { return number_of(proc("uptime")); }

std::optional<UsageCounters> task_counters(pid_t main) {
    if (!process_stat(main)) return std::nullopt;
    if (const auto group = cgroup_of(main)) {
        const CgroupUsage use = group->use();
        const std::uint64_t bytes = use.memory - std::min(use.memory, use.cache);
        if (bytes != 0 && use.cpu_nanoseconds != 0) return {{Duration{use.cpu_nanoseconds}, bytes}};
    }
    constexpr std::size_t processes_max = 10'000;
    UsageCounters counters;
    std::vector<pid_t> tree{main};
    for (std::size_t i = 0; i < std::min(tree.size(), processes_max); ++i) {
        counters.cpu += Duration{cpu_nanoseconds(tree[i])};
        counters.memory_bytes += resident_bytes(tree[i]).all;
        const std::string pid = std::to_string(tree[i]);
        const std::string children = proc(pid + "/task/" + pid + "/children");
        for (const auto child : words_of(children))
            tree.push_back(static_cast<pid_t>(number_of(child)));
    }
    return counters;
}

std::map<std::string, TaskUse> measure_allocation(const std::string& alloc_id, Duration moment,
                                                  const MainProcesses& main) {
    using Clock = std::chrono::steady_clock;
    const auto tasks = processes_of(alloc_id, main);
    std::map<pid_t, std::uint64_t> before;
    std::map<pid_t, ProcessStat> ticks;
    for (const auto& [pid, task] : tasks) ticks[pid] = process_stat(pid).value_or(ProcessStat{});
    const auto began = Clock::now();
    for (const auto& [pid, task] : tasks) before[pid] = cpu_nanoseconds(pid);
    std::this_thread::sleep_for(moment);
    const auto passed = static_cast<std::uint64_t>((Clock::now() - began).count());
    std::map<std::string, TaskUse> uses;
    std::map<std::string, TaskResident> residents;
    for (const auto& [pid, task] : tasks) {
        ProcessUse use;
        const Resident resident = resident_bytes(pid);
        use.resident = resident.all;
        residents[task].add(resident);
        use.percent = percent_gained(before[pid], cpu_nanoseconds(pid), passed);
        use.mhz = use.percent / 100 * static_cast<double>(mhz_of_a_core());
        use.system_percent =
            use.percent * part_in_kernel(ticks[pid], process_stat(pid).value_or(ticks[pid]));
        TaskUse& sum = uses[task];
        if (!sum.group) {
            if (const auto group = cgroup_of(pid)) {
                sum.group = group->use();
                residents[task].of_group = anonymous_bytes(*group);
            }
        }
        sum.processes[pid] = use;
        sum.sum += use;
        sum.sum.resident = residents[task].bytes();
    }
    return uses;
}

}  // namespace drover::drivers
