// Reads a scenario file and performs every validation that is possible without running it.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct ScenarioFile {
    std::string text;
    Scenario scenario;
};

// An error message names the file and, where it applies, the line and column.
[[nodiscard]] Result<ScenarioFile> read_scenario_file(const std::string& file);

// Returns the scenario that a file with `draw: everything` stands for with this seed.
[[nodiscard]] Result<ScenarioFile> drawn_scenario(const Scenario& swarm, std::uint64_t seed);

}  // namespace drover::sim
