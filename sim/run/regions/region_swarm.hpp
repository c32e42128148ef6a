// Draws random cuts and requests for a federation.
#pragma once

#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/regions.hpp"

namespace drover::sim {

[[nodiscard]] std::vector<RegionStep> draw_region_steps(const RegionsScenario& scenario, Prng prng);

}  // namespace drover::sim
