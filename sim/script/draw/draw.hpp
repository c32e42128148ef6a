// Draws a whole scenario from a seed: cluster, jobs, clients, faults and phases.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// `swarm` has the key `draw`. The result is an ordinary scenario file with plain steps.
[[nodiscard]] std::string draw_scenario(const Scenario& swarm, std::uint64_t seed);

}  // namespace drover::sim
