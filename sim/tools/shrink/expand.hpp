// Rewrites a swarm's random faults as plain steps.
#pragma once

#include "sim/run/scenario_file.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

// Runs the seed, and replaces each family that strikes at moments by the steps that it has
// performed. Families that only change settings stay under `swarm`.
[[nodiscard]] Document expand(const ScenarioFile& file, std::uint64_t seed);

// Returns the scenario's text for the file `to`, with the paths of its job files adjusted.
[[nodiscard]] std::string text_for_file(const Document& scenario, const std::string& from,
                                        const std::string& to);

}  // namespace drover::sim
