// Reads a scenario file and performs every validation that is possible without running it.
#pragma once

#include <filesystem>
#include <string>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct ScenarioFile {
    std::string text;
    Scenario scenario;
};

// Reads a scenario's text with the simulator's verbs: see scenario/reader/scenario_reader.hpp.
[[nodiscard]] Result<Scenario> read_scenario(std::string_view text, const std::string& file,
                                             std::shared_ptr<const ImportedState> state = {});

// Releases up to 0.5.0 kept all scenarios in one folder, and scripts name them so. If
// scenarios/NAME.yaml is missing and exactly one sub-folder has that name, this returns its file.
[[nodiscard]] std::filesystem::path find_scenario_file(const std::filesystem::path& file);

// Validates the jobs under `load` with the same rules that the servers use. An error message begins
// with the file, line and column of the job.
[[nodiscard]] Result<void> check_jobs(const Scenario& scenario);
// An error message names the file and, where it applies, the line and column.
[[nodiscard]] Result<ScenarioFile> read_scenario_file(const std::string& file);

// Returns the scenario that a file with `draw: everything` stands for with this seed.
[[nodiscard]] Result<ScenarioFile> drawn_scenario(const Scenario& swarm, std::uint64_t seed);

}  // namespace drover::sim
