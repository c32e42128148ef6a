#include "drivers/shared/os/topology.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "engine/base/ranges.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

namespace fs = std::filesystem;

// No machine has so many: a list that goes beyond is no list of cores.
constexpr std::uint32_t core_max = (1U << 16U) - 1;

std::vector<std::uint32_t> cores_in(const std::string& path) {
    return parse_cores(line_of(path)).value_or(std::vector<std::uint32_t>{});
}

// A kernel that knows of no memory nodes keeps none of these files: then all is one.
void find_memory_nodes(const std::string& sys, Topology& topology) {
    const std::string nodes = sys + "/devices/system/node/";
    topology.memory_nodes = cores_in(nodes + "online");
    if (topology.memory_nodes.empty()) topology.memory_nodes = {0};
    for (const std::uint32_t node : topology.memory_nodes) {
        for (const std::uint32_t id :
             cores_in(nodes + "node" + std::to_string(node) + "/cpulist")) {
            const auto core = std::ranges::lower_bound(topology.cores, id, {}, &Core::id);
            if (core != topology.cores.end() && core->id == id) core->memory_node = node;
        }
    }
}

// Bridges and what belongs to the system itself are most of what a machine has, and no task asks
// for any of them.
bool serves_tasks(std::int64_t pci_class) {
    const std::int64_t kind = pci_class >> 16;
    return kind != 0x05 && kind != 0x06 && kind != 0x08 && kind != 0x11;
}

void find_devices(const std::string& sys, Topology& topology) {
    if (topology.memory_nodes.size() < 2) return;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{sys + "/bus/pci/devices", error}) {
        const std::string path = entry.path().string();
        const std::string node = line_of(path + "/numa_node");
        const std::string kind = line_of(path + "/class");  // 0x030000
        std::int64_t number = 0;
        if (kind.starts_with("0x")) {
            std::from_chars(kind.data() + 2, kind.data() + kind.size(), number, 16);
        }
        if (node.empty() || node.starts_with('-') || !serves_tasks(number)) continue;
        const auto at = static_cast<std::uint32_t>(number_in(path + "/numa_node"));
        topology.devices[at].push_back(entry.path().filename().string());
    }
    for (auto& [node, addresses] : topology.devices) std::ranges::sort(addresses);
}

}  // namespace

Topology read_topology(const std::string& sys) {
    Topology topology;
    const std::string cpus = sys + "/devices/system/cpu/";
    const auto efficient = cores_in(sys + "/devices/cpu_atom/cpus");
    for (const std::uint32_t id : cores_in(cpus + "online")) {
        const std::string cpu = cpus + "cpu" + std::to_string(id);
        Core core;
        core.id = id;
        core.socket = static_cast<std::uint32_t>(
            std::max<std::int64_t>(number_in(cpu + "/topology/physical_package_id"), 0));
        core.efficient = std::ranges::binary_search(efficient, id);
        core.base_mhz = number_in(cpu + "/cpufreq/base_frequency") / 1000;
        core.max_mhz = number_in(cpu + "/cpufreq/cpuinfo_max_freq") / 1000;
        topology.cores.push_back(core);
    }
    find_memory_nodes(sys, topology);
    find_devices(sys, topology);
    return topology;
}

std::optional<std::vector<std::uint32_t>> parse_cores(std::string_view text) {
    return parse_ranges(text, core_max);
}

}  // namespace drover::drivers
