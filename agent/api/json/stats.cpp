#include "agent/api/json/stats.hpp"

#include <chrono>
#include <map>
#include <optional>

#include "drivers/shared/fingerprint/usage.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// The interval over which the agent measures rates. The caller waits for that long.
constexpr Duration sampling_interval = std::chrono::milliseconds{100};

std::int64_t now_ns() {
    return std::chrono::duration_cast<std::chrono::nanoseconds>(
               std::chrono::system_clock::now().time_since_epoch())
        .count();
}

JsonValue disk_json(const drivers::DiskUse& disk) {
    return JsonValue::Object{{"Device", disk.device},
                             {"Mountpoint", disk.mountpoint},
                             {"Size", disk.size},
                             {"Used", disk.used},
                             {"Available", disk.available},
                             {"UsedPercent", disk.used_percent},
                             {"InodesUsedPercent", disk.inodes_percent}};
}

JsonValue host_json(const drivers::HostUse& use, const drivers::DiskUse& of_allocations) {
    JsonValue::Array cores, disks;
    for (const auto& core : use.cores) {
        cores.push_back(JsonValue::Object{{"CPU", core.name},
                                          {"User", core.user},
                                          {"System", core.system},
                                          {"Idle", core.idle},
                                          {"TotalPercent", core.user + core.system}});
    }
    for (const auto& disk : use.disks) disks.push_back(disk_json(disk));
    return JsonValue::Object{{"Memory", JsonValue::Object{{"Total", use.memory.total},
                                                          {"Available", use.memory.available},
                                                          {"Used", use.memory.used},
                                                          {"Free", use.memory.free}}},
                             {"CPU", std::move(cores)},
                             {"DiskStats", std::move(disks)},
                             {"AllocDirStats", disk_json(of_allocations)},
                             {"DeviceStats", JsonValue::Array{}},
                             {"Uptime", use.uptime_seconds},
                             {"Timestamp", now_ns()},
                             {"CPUTicksConsumed", use.mhz}};
}

// Without a cgroup, the cgroup-only figures are 0 and are not listed under "Measured".
JsonValue usage_json(const drivers::ProcessUse& use,
                     const std::optional<drivers::CgroupUsage>& grouped = {}) {
    const drivers::CgroupUsage group = grouped.value_or(drivers::CgroupUsage{});
    JsonValue::Array memory{"RSS"};
    JsonValue::Array cpu{"System Mode", "User Mode", "Percent"};
    if (grouped) {
        for (const char* name : {"Cache", "Swap", "Usage", "Max Usage"}) memory.emplace_back(name);
        for (const char* name : {"Throttled Periods", "Throttled Time"}) cpu.emplace_back(name);
    }
    return JsonValue::Object{
        {"MemoryStats", JsonValue::Object{{"RSS", use.resident},
                                          {"Cache", group.cache},
                                          {"Swap", group.swap},
                                          {"Usage", group.memory},
                                          {"MaxUsage", group.memory_max},
                                          {"KernelUsage", 0},
                                          {"KernelMaxUsage", 0},
                                          {"Measured", std::move(memory)}}},
        {"CpuStats", JsonValue::Object{{"SystemMode", use.system_percent},
                                       {"UserMode", use.percent - use.system_percent},
                                       {"TotalTicks", use.mhz},
                                       {"ThrottledPeriods", group.throttled_periods},
                                       {"ThrottledTime", group.throttled_nanoseconds},
                                       {"Percent", use.percent},
                                       {"Measured", std::move(cpu)}}},
        {"DeviceStats", JsonValue::Array{}}};
}

void add(const drivers::TaskUse& use, drivers::TaskUse& sum) {
    sum.sum += use.sum;
    if (!use.group) return;
    drivers::CgroupUsage& group = sum.group ? *sum.group : sum.group.emplace();
    group.cache += use.group->cache;
    group.swap += use.group->swap;
    group.memory += use.group->memory;
    group.memory_max += use.group->memory_max;
    group.throttled_periods += use.group->throttled_periods;
    group.throttled_nanoseconds += use.group->throttled_nanoseconds;
}

JsonValue allocation_json(const std::map<std::string, drivers::TaskUse>& uses) {
    drivers::TaskUse all;
    JsonValue::Object tasks;
    for (const auto& [task, use] : uses) {
        JsonValue::Object processes;
        for (const auto& [pid, one] : use.processes)
            processes.emplace_back(std::to_string(pid), usage_json(one));
        tasks.emplace_back(task,
                           JsonValue::Object{{"ResourceUsage", usage_json(use.sum, use.group)},
                                             {"Timestamp", now_ns()},
                                             {"Pids", std::move(processes)}});
        add(use, all);
    }
    return JsonValue::Object{{"ResourceUsage", usage_json(all.sum, all.group)},
                             {"Tasks", std::move(tasks)},
                             {"Timestamp", now_ns()}};
}

}  // namespace

JsonValue host_stats_json(const std::string& alloc_dir) {
    return host_json(drivers::measure_host(sampling_interval),
                     drivers::measure_disk(alloc_dir).value_or(drivers::DiskUse{}));
}

JsonValue allocation_stats_json(const Uuid& allocation, const std::string& task,
                                const drivers::MainProcesses& main,
                                const std::map<std::string, drivers::ReportedUsage>& reported) {
    auto uses = drivers::measure_allocation(allocation.text(), sampling_interval, main);
    for (const auto& [name, one] : reported)
        uses[name] = {{one.memory_bytes, one.percent, one.mhz, one.system_percent}, {}, {}};
    if (!task.empty()) std::erase_if(uses, [&](const auto& one) { return one.first != task; });
    return allocation_json(uses);
}

}  // namespace drover::agent
