// Checks that the servers, nodes, jobs, steps and marks that a scenario refers to exist. Otherwise
// a target or a condition could never match. Only the scenario readers use this file.
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// Both functions throw ReadingError (section.hpp). check_target() requires that the scenario's
// cluster and load have been read.
void check_target(const Scenario& scenario, const Selector& target, Position position);
void check_references(const Scenario& scenario);

}  // namespace drover::sim
