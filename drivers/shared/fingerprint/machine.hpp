// The facts about the machine that each system finds in its own way.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "drivers/shared/fingerprint/usage.hpp"

namespace drover::drivers {

// Adds the attributes os.* and those that only this system has.
void find_system(NodeFacts& facts);
// The device or share that holds a path.
[[nodiscard]] std::string volume_of(const std::string& path);

// It has no cores if the system does not describe them.
[[nodiscard]] Topology machine_topology();
[[nodiscard]] CpuInfo processor_info();
// Returns those of the cores that the agent could give to a task alone.
[[nodiscard]] std::vector<std::uint32_t> assignable_cores(const std::vector<std::uint32_t>& all);

[[nodiscard]] MemoryUse memory_use();
[[nodiscard]] std::vector<DiskUse> disk_uses();
[[nodiscard]] std::uint64_t uptime_seconds();

// How much a counter has grown, in percent of `whole`.
[[nodiscard]] inline double percent_gained(std::uint64_t before, std::uint64_t after,
                                           std::uint64_t whole) {
    if (whole == 0 || after < before) return 0;
    return 100.0 * static_cast<double>(after - before) / static_cast<double>(whole);
}

}  // namespace drover::drivers
