// Counts how often the SOMETIMES probes are reached. A probe does not know its world, so a run's
// own counts are those of its thread.
#pragma once

#include <cstdint>

#include "sim/scenario/probes.hpp"

namespace drover::sim {

[[nodiscard]] std::uint64_t times_reached_in_process(const Probe& probe);
// Counts from this thread's last call of reset_probes_of_thread().
[[nodiscard]] std::uint64_t times_reached_on_thread(const Probe& probe);
void reset_probes_of_thread();

}  // namespace drover::sim
