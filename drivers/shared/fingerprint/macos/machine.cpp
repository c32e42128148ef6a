// See drivers/shared/fingerprint/machine.hpp. macOS runs no node, so it reports only what a
// server's debug bundle shows.
#include "drivers/shared/fingerprint/machine.hpp"

#include <sys/sysctl.h>

namespace drover::drivers {

void find_system(NodeFacts& facts) { facts.attributes["os.name"] = "darwin"; }

std::string volume_of(const std::string& /*path*/) { return {}; }

Topology machine_topology() { return {}; }

CpuInfo processor_info() { return {}; }

std::vector<std::uint32_t> assignable_cores(const std::vector<std::uint32_t>& /*all*/) {
    return {};
}

MemoryUse memory_use() {
    MemoryUse use;
    std::size_t size = sizeof use.total;
    ::sysctlbyname("hw.memsize", &use.total, &size, nullptr, 0);
    return use;
}

std::vector<DiskUse> disk_uses() {
    const auto root = measure_disk("/");
    return root ? std::vector{*root} : std::vector<DiskUse>{};
}

std::uint64_t uptime_seconds() { return ::clock_gettime_nsec_np(CLOCK_MONOTONIC) / 1'000'000'000; }

std::vector<CoreTicks> core_ticks() { return {}; }

}  // namespace drover::drivers
