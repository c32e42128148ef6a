// Reads the sections `regions` and `federation`. The reader throws ReadingError.
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/regions.hpp"

namespace drover::sim {

// The readers that a region shares with a scenario of one cluster.
struct ClusterReaders {
    void (*sections)(Section& section, Scenario& scenario);
    JobLoad (*job)(Section& section);
};

// `scenario` holds the file's other sections, which each region inherits. It then gets the cluster
// and the load of the first region.
void read_regions(Section& file, Scenario& scenario, const ClusterReaders& readers);

// Returns words such as "put-policy ops in west at 10s".
[[nodiscard]] std::string region_step_text(const RegionStep& step, const RegionsScenario& all);

// Writes a step of the swarm, which expects no outcome, as an item of `federation.timeline`.
[[nodiscard]] std::string drawn_step_yaml(const RegionStep& step, const RegionsScenario& all);

}  // namespace drover::sim
