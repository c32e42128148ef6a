// Reads the timeline section of a scenario file. The functions throw ReadingError (section.hpp),
// and only the scenario reader uses them.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/reader/section.hpp"

namespace drover::sim {

// `known` is the part of the scenario that has been read so far: its verbs, cluster and load.
// The steps that its load has added come last.
std::vector<Step> read_timeline(const YAML::Node& list, const Scenario& known);
// Reads a step that the simulator has written itself, such as "pause, target: node(1), for: 2s".
Step read_own_step(const std::string& verb_and_keys, const Scenario& known);
Predicate read_predicate(const YAML::Node& node, std::string_view text);

}  // namespace drover::sim
