// A scenario in a file, read and checked as far as that goes without running it.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct ScenarioFile {
    std::string text;
    Scenario scenario;
};

// The error names the file, and the place in it where one is wrong.
[[nodiscard]] Result<ScenarioFile> read_scenario_file(const std::string& file);

}  // namespace drover::sim
