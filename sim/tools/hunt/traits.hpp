// Reads from a scenario the traits by which the swarm of everything chooses steps, so that its
// patterns also fit scenarios that it has not drawn.
#pragma once

#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/script/draw/sections.hpp"

namespace drover::sim {

struct ScenarioTraits {
    DrawnCluster cluster;
    // The jobs that a drawn step may name. If there is none, the scenario takes no drawn step.
    std::vector<DrawnJob> jobs;
    // Any further fault may break its premise: a region's steps have tight deadlines, a node
    // that still has tasks never joins new, empty servers, and scheduling stays paused if the one
    // request that resumes it is lost.
    bool is_fixed{};
};

[[nodiscard]] ScenarioTraits traits_of(const Scenario& scenario);

}  // namespace drover::sim
