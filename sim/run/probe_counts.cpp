#include "sim/tools/coverage/probes.hpp"

#include <atomic>
#include <map>

#include "engine/base/sometimes.hpp"

namespace drover::sim {
namespace {

using ProbeCounters = std::map<std::uint64_t, std::atomic<std::uint64_t>>;

ProbeCounters& probe_counters() {
    static ProbeCounters counters = [] {
        ProbeCounters all;
        for (const Probe& probe : all_probes()) all[probe.id] = 0;
        return all;
    }();
    return counters;
}

}  // namespace

std::uint64_t times_reached(const Probe& probe) { return probe_counters().at(probe.id); }

}  // namespace drover::sim

#pragma GCC diagnostic ignored "-Wattributes"  // Windows has no visibility
void drover::probe_reached(std::uint64_t id) noexcept {
    sim::probe_counters().at(id).fetch_add(1, std::memory_order_relaxed);
}
