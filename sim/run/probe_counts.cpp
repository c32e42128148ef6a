#include "sim/run/probe_counts.hpp"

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

std::map<std::uint64_t, std::uint64_t>& probe_counters_of_thread() {
    thread_local std::map<std::uint64_t, std::uint64_t> counters;
    return counters;
}

}  // namespace

std::uint64_t times_reached_in_process(const Probe& probe) { return probe_counters().at(probe.id); }

std::uint64_t times_reached_on_thread(const Probe& probe) {
    return probe_counters_of_thread()[probe.id];
}

void reset_probes_of_thread() { probe_counters_of_thread().clear(); }

}  // namespace drover::sim

#pragma GCC diagnostic ignored "-Wattributes"  // Windows has no visibility
void drover::probe_reached(std::uint64_t id) noexcept {
    sim::probe_counters().at(id).fetch_add(1, std::memory_order_relaxed);
    ++sim::probe_counters_of_thread()[id];
}
