// Names the inputs, effects, requests and queries of the engines that runs have reached or missed.
#pragma once

#include <map>
#include <string>

#include "sim/world/kernel/coverage.hpp"

namespace drover::sim {

// Maps a name, such as "node input TaskExited", to whether a run has reached it.
using Reached = std::map<std::string, bool>;

[[nodiscard]] Reached reached_in(const Coverage& seen);

}  // namespace drover::sim
