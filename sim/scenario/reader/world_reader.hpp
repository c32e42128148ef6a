// Reads the section `world` of a scenario file.
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/world_options.hpp"

namespace drover::sim {

// Throws ReadingError.
void read_world(Section& section, WorldOptions& world);

}  // namespace drover::sim
