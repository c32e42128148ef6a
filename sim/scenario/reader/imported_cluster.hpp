// Scenarios that start from an imported state.
#pragma once

#include <string>

#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class Section;

// Gives the scenario the state's servers, and puts the state's nodes and jobs before its own.
void start_from(Scenario& scenario, ImportedStatePtr state);

// Reads `state`, after the other keys of `cluster`. `loaded` stands for the file unless it is null.
void read_imported_cluster(Section& cluster, Scenario& scenario, ImportedStatePtr loaded);

// Returns the scenario that `sim import` writes.
[[nodiscard]] std::string imported_scenario_text(const ImportedState& state,
                                                 const std::string& name,
                                                 const std::string& state_file);

}  // namespace drover::sim
