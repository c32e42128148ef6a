// Measures tasks without cgroups. A task has its main process and the descendants of that.
#include "drivers/shared/fingerprint/usage.hpp"

#include <thread>

#include "drivers/shared/fingerprint/machine.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {
namespace {

using ProcessStats = std::map<pid_t, ProcessStat>;

ProcessStats all_processes() {
    ProcessStats all;
    for (const pid_t pid : every_process()) {
        if (const auto stat = process_stat(pid)) all.emplace(pid, *stat);
    }
    return all;
}

ProcessStats tree_of(pid_t main, ProcessStats all) {
    ProcessStats tree;
    tree.insert(all.extract(main));
    for (std::size_t known = 0; known != tree.size();) {
        known = tree.size();
        std::erase_if(all, [&](const auto& one) {
            return tree.contains(one.second.parent) && tree.insert(one).second;
        });
    }
    return tree;
}

}  // namespace

std::optional<UsageCounters> task_counters(pid_t main) {
    const ProcessStats tree = tree_of(main, all_processes());
    if (tree.empty()) return std::nullopt;
    UsageCounters counters;
    for (const auto& [pid, stat] : tree) {
        const std::chrono::duration<double> busy{
            seconds_of_ticks(stat.user_ticks + stat.system_ticks)};
        counters.cpu += std::chrono::round<Duration>(busy);
        counters.memory_bytes += resident_bytes_of(pid);
    }
    return counters;
}

std::map<std::string, TaskUse> measure_allocation(const std::string& /*alloc_id*/, Duration moment,
                                                  const MainProcesses& main) {
    const ProcessStats before = all_processes();
    const auto began = std::chrono::steady_clock::now();
    std::this_thread::sleep_for(moment);
    const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - began;
    const auto percent = [&](std::uint64_t from, std::uint64_t to) {
        return to > from ? 100 * seconds_of_ticks(to - from) / passed.count() : 0;
    };
    std::map<std::string, TaskUse> uses;
    for (const auto& [first, task] : main) {
        for (const auto& [pid, then] : tree_of(first, before)) {
            const ProcessStat now = process_stat(pid).value_or(then);
            ProcessUse use;
            use.resident = resident_bytes_of(pid);
            use.system_percent = percent(then.system_ticks, now.system_ticks);
            use.percent = use.system_percent + percent(then.user_ticks, now.user_ticks);
            use.mhz = use.percent / 100 * static_cast<double>(mhz_of_a_core());
            uses[task].processes[pid] = use;
            uses[task].sum += use;
        }
    }
    return uses;
}

}  // namespace drover::drivers
