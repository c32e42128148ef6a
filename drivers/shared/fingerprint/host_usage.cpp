// Measures the whole machine. See usage.hpp.
#include <thread>

#include "drivers/shared/fingerprint/machine.hpp"
#include "io/os/file_status.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {
namespace {

std::vector<CoreUse> cores_between(const std::vector<CoreTicks>& before,
                                   const std::vector<CoreTicks>& after) {
    std::vector<CoreUse> cores;
    for (std::size_t i = 0; i < after.size() && i < before.size(); ++i) {
        const auto sum = [](const CoreTicks& one) { return one.user + one.system + one.idle; };
        const std::uint64_t whole = sum(after[i]) - std::min(sum(before[i]), sum(after[i]));
        cores.push_back({after[i].name, percent_gained(before[i].user, after[i].user, whole),
                         percent_gained(before[i].system, after[i].system, whole),
                         percent_gained(before[i].idle, after[i].idle, whole)});
    }
    return cores;
}

}  // namespace

ProcessUse& ProcessUse::operator+=(const ProcessUse& other) {
    resident += other.resident;
    percent += other.percent;
    mhz += other.mhz;
    system_percent += other.system_percent;
    return *this;
}

std::optional<DiskUse> measure_disk(const std::string& path) {
    const auto status = os::file_system_of(path);
    if (!status) return std::nullopt;
    DiskUse disk;
    disk.mountpoint = path;
    disk.size = status->bytes;
    disk.used = status->bytes - status->free_bytes;
    disk.available = status->available_bytes;
    disk.used_percent = percent_gained(0, disk.used, disk.used + disk.available);
    disk.inodes_percent = percent_gained(0, status->inodes - status->free_inodes, status->inodes);
    return disk;
}

UsageCounters host_counters() {
    std::uint64_t ticks = 0;
    for (const CoreTicks& core : core_ticks()) ticks += core.user + core.system;
    const std::chrono::duration<double> busy{seconds_of_ticks(ticks)};
    return {std::chrono::round<Duration>(busy), memory_use().used};
}

HostUse measure_host(Duration moment) {
    const auto before = core_ticks();
    std::this_thread::sleep_for(moment);
    HostUse use;
    use.cores = cores_between(before, core_ticks());
    for (const auto& core : use.cores)
        use.mhz += (core.user + core.system) / 100 * static_cast<double>(mhz_of_a_core());
    use.memory = memory_use();
    use.disks = disk_uses();
    use.uptime_seconds = uptime_seconds();
    return use;
}

}  // namespace drover::drivers
