// One cluster's part of a run: its world and the scenario's conditions on it. A run has one for
// each region.
#pragma once

#include "sim/run/assertions.hpp"
#include "sim/run/fact_cache.hpp"
#include "sim/run/run.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

class ClusterRun {
public:
    ClusterRun(const Scenario& scenario, std::uint64_t seed, Trace trace, Background& background,
               const std::function<void(Parts&)>& add_parts);
    ClusterRun(const ClusterRun& other);
    ClusterRun& operator=(const ClusterRun&) = delete;

    void look() { assertions.look(world, facts); }
    // Lets the observers poll if that is due before the next event.
    void poll();
    // Runs the next event.
    void advance();
    void heal();
    // Runs the final checks, and fails the run if a step of the timeline never happened.
    void finish();
    // The first cluster's hash becomes the report's, and those of the others are mixed in.
    void add_to(RunReport& report);

    World world;
    FactCache facts;
    Assertions assertions;
    const Duration look_interval;

private:
    void freeze_all_but_a_quorum();

    Instant next_look_{};
};

}  // namespace drover::sim
