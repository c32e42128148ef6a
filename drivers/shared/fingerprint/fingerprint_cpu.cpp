#include "drivers/shared/fingerprint/fingerprint_cpu.hpp"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <iterator>
#include <thread>

#include "drivers/shared/fingerprint/machine.hpp"
#include "engine/base/ranges.hpp"

namespace drover::drivers {
namespace {

using Cores = std::vector<std::uint32_t>;  // ids, ascending

constexpr std::int64_t fallback_mhz = 1000;
std::atomic<std::int64_t> core_mhz{0};  // as this process has found or been told it

Cores both(const Cores& a, const Cores& b) {
    Cores found;
    std::ranges::set_intersection(a, b, std::back_inserter(found));
    return found;
}

Cores without(const Cores& all, const Cores& some) {
    Cores rest;
    std::ranges::set_difference(all, some, std::back_inserter(rest));
    return rest;
}

Cores ids_of(const std::vector<Core>& cores) {
    Cores ids;
    for (const Core& core : cores) ids.push_back(core.id);
    return ids;
}

// What the kernel does not tell of a core, its frequency above all, is taken from what it tells of
// the processor.
Topology whole_topology(NodeFacts& facts) {
    Topology topology = machine_topology();
    if (topology.cores.empty()) {
        const std::uint32_t count = std::max(std::thread::hardware_concurrency(), 1U);
        for (std::uint32_t id = 0; id < count; ++id) {
            topology.cores.emplace_back();
            topology.cores.back().id = id;
        }
    }
    const auto info = processor_info();
    if (!info.model.empty()) facts.attributes["cpu.modelname"] = info.model;
    const std::int64_t mhz = info.mhz >= 1 && info.mhz < 1e6 ? std::llround(info.mhz) : 0;
    bool guessed = false;
    for (Core& core : topology.cores) {
        if (core.mhz() != 0) continue;
        core.max_mhz = mhz != 0 ? mhz : fallback_mhz;
        guessed = guessed || mhz == 0;
    }
    if (guessed) {
        facts.warnings.push_back("the processor's frequency is unknown; taking " +
                                 std::to_string(fallback_mhz) +
                                 " MHz per core (set client.cpu_total_compute to correct it)");
    }
    return topology;
}

// The cores that an option names; those that the machine does not have are told.
Cores named(const char* option, const std::string& ranges, const Cores& all, NodeFacts& facts) {
    const Cores wanted = parse_cores(ranges).value_or(Cores{});
    const Cores missing = without(wanted, all);
    if (!missing.empty()) {
        facts.warnings.push_back(std::string{option} + " names cores " + ranges_text(missing) +
                                 ", which this machine does not have; it has " + ranges_text(all));
    }
    return both(wanted, all);
}

void divide_cores(const FingerprintOptions& options, NodeFacts& facts) {
    const Cores all = ids_of(facts.topology.cores);
    facts.reserved_cores = named("client.reserved.cores", options.reserved_cores, all, facts);
    facts.reservable_cores =
        options.reservable_cores.empty()
            ? all
            : named("client.reservable_cores", options.reservable_cores, all, facts);
    facts.reservable_cores =
        assignable_cores(without(facts.reservable_cores, facts.reserved_cores));
    // A core that is kept for the system is kept with all that it can do.
    std::int64_t mhz = 0;
    for (const Core& core : facts.topology.cores) {
        if (std::ranges::binary_search(facts.reserved_cores, core.id)) mhz += core.mhz();
    }
    facts.cpu_reserved_mhz = std::max(mhz, options.reserved_cpu_mhz);
}

void describe_speeds(NodeFacts& facts) {
    std::int64_t count[2]{}, mhz[2]{};
    for (const Core& core : facts.topology.cores) {
        ++count[core.efficient ? 1 : 0];
        mhz[core.efficient ? 1 : 0] = std::max(mhz[core.efficient ? 1 : 0], core.mhz());
    }
    auto& attributes = facts.attributes;
    attributes["cpu.frequency"] = std::to_string(std::max(mhz[0], mhz[1]));
    if (count[0] == 0 || count[1] == 0) return;
    attributes["cpu.numcores.performance"] = std::to_string(count[0]);
    attributes["cpu.numcores.efficiency"] = std::to_string(count[1]);
    attributes["cpu.frequency.performance"] = std::to_string(mhz[0]);
    attributes["cpu.frequency.efficiency"] = std::to_string(mhz[1]);
}

void describe_memory_nodes(NodeFacts& facts) {
    const Topology& topology = facts.topology;
    facts.attributes["numa.node.count"] = std::to_string(topology.memory_nodes.size());
    for (const std::uint32_t node : topology.memory_nodes) {
        Cores there;
        for (const Core& core : topology.cores) {
            if (core.memory_node == node) there.push_back(core.id);
        }
        const std::string name = "numa.node" + std::to_string(node);
        if (!there.empty()) facts.attributes[name + ".cores"] = ranges_text(there);
        const auto devices = topology.devices.find(node);
        if (devices == topology.devices.end()) continue;
        // Read by engine/scheduler/feasible/device_places.hpp.
        std::string& list = facts.attributes["unique." + name + ".devices"];
        for (const auto& address : devices->second) list += (list.empty() ? "" : ",") + address;
    }
}

}  // namespace

void find_cpu(const FingerprintOptions& options, NodeFacts& facts) {
    Topology& topology = facts.topology = whole_topology(facts);
    const auto count = static_cast<std::int64_t>(topology.cores.size());
    if (options.cpu_total_compute_mhz > 0) {
        const std::int64_t each = std::max<std::int64_t>(options.cpu_total_compute_mhz / count, 1);
        for (Core& core : topology.cores) core.base_mhz = each;
    }
    for (const Core& core : topology.cores) facts.cpu_total_mhz += core.mhz();
    if (options.cpu_total_compute_mhz > 0) facts.cpu_total_mhz = options.cpu_total_compute_mhz;
    core_mhz = std::max<std::int64_t>(facts.cpu_total_mhz / count, 1);
    divide_cores(options, facts);
    auto& attributes = facts.attributes;
    attributes["cpu.numcores"] = std::to_string(count);
    attributes["cpu.reservablecores"] = std::to_string(facts.reservable_cores.size());
    attributes["cpu.totalcompute"] = std::to_string(facts.cpu_total_mhz);
    attributes["cpu.usablecompute"] = std::to_string(facts.cpu_total_mhz - facts.cpu_reserved_mhz);
    describe_speeds(facts);
    describe_memory_nodes(facts);
}

std::int64_t mhz_of_a_core() {
    if (core_mhz == 0) {
        NodeFacts facts;
        find_cpu({}, facts);
    }
    return core_mhz;
}

}  // namespace drover::drivers
