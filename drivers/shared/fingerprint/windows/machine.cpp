#include "drivers/shared/fingerprint/machine.hpp"

#include "io/os/windows/win32.hpp"

#include <winternl.h>

#include <array>

#include "io/os/process.hpp"

namespace drover::drivers {

void find_system(NodeFacts& facts) {
    const os::SystemNames names = os::system_names();
    facts.attributes["os.name"] = names.version;
    facts.attributes["os.version"] = names.release;
    facts.attributes["os.build"] = names.release.substr(names.release.rfind('.') + 1);
    // A job that needs another signal is not placed here.
    facts.attributes["os.signals"] = "SIGINT,SIGKILL,SIGTERM";
    if (const std::string id = os::machine_ids().front(); !id.empty())
        facts.attributes["unique.host_id"] = id;
}

std::string volume_of(const std::string& path) {
    std::array<wchar_t, MAX_PATH> volume{};
    ::GetVolumePathNameW(os::to_utf16(path).c_str(), volume.data(), volume.size());
    return os::to_utf8(volume.data());
}

Topology machine_topology() {
    Topology topology{{0}, {}, {}};
    for (DWORD id = 0; id < ::GetActiveProcessorCount(ALL_PROCESSOR_GROUPS); ++id)
        topology.cores.push_back({.id = id});
    return topology;
}

CpuInfo processor_info() {
    constexpr const wchar_t* key = LR"(HARDWARE\DESCRIPTION\System\CentralProcessor\0)";
    const std::string model = os::registry_text(key, L"ProcessorNameString");
    return {model.substr(0, model.find_last_not_of(' ') + 1),
            static_cast<double>(os::registry_number(key, L"~MHz"))};
}

std::vector<std::uint32_t> assignable_cores(const std::vector<std::uint32_t>& /*all*/) {
    return {};
}

MemoryUse memory_use() {
    MEMORYSTATUSEX status{};
    status.dwLength = sizeof status;
    ::GlobalMemoryStatusEx(&status);
    return {status.ullTotalPhys, status.ullAvailPhys, status.ullTotalPhys - status.ullAvailPhys,
            status.ullAvailPhys};
}

std::vector<DiskUse> disk_uses() {
    std::vector<DiskUse> disks;
    for (char letter = 'A'; letter <= 'Z'; ++letter) {
        const std::string drive{letter, ':'};
        if (::GetDriveTypeA((drive + "\\").c_str()) != DRIVE_FIXED) continue;
        if (auto disk = measure_disk(drive + "/")) {
            disk->device = drive;
            disks.push_back(std::move(*disk));
        }
    }
    return disks;
}

std::uint64_t uptime_seconds() { return ::GetTickCount64() / 1000; }

// Windows reports one processor group, which has at most 64 cores. Kernel time includes idle time.
std::vector<CoreTicks> core_ticks() {
    std::array<SYSTEM_PROCESSOR_PERFORMANCE_INFORMATION, 64> times{};
    ULONG size = 0;
    if (::NtQuerySystemInformation(SystemProcessorPerformanceInformation, times.data(),
                                   sizeof times, &size) < 0)
        return {};
    std::vector<CoreTicks> cores;
    for (std::size_t i = 0; i < size / sizeof times[0]; ++i) {
        const auto ticks = [](LARGE_INTEGER time) {
            return static_cast<std::uint64_t>(time.QuadPart);
        };
        const std::uint64_t idle = ticks(times[i].IdleTime);
        cores.push_back({"cpu" + std::to_string(i), ticks(times[i].UserTime),
                         ticks(times[i].KernelTime) - idle, idle});
    }
    return cores;
}

}  // namespace drover::drivers
