// Runs the cases of an exploration, each from a copy of the world in its waiting state.
#pragma once

#include "sim/run/sweep.hpp"
#include "sim/tools/explore/cases.hpp"

namespace drover::sim {

// Runs cases on one thread. It is quickest if they come in the order of their times.
class CaseRunner {
public:
    CaseRunner(Scenario scenario, std::uint64_t seed);

    // The report equals that of a run of the case's scenario from its start.
    [[nodiscard]] RunReport run_case(const ExploredCase& explored);

private:
    Scenario scenario_;  // its timeline holds a case's steps while that case runs
    std::uint64_t seed_;
    std::optional<PausedRun> paused_;
    Duration paused_at_{};
};

using ExploreResults = CaseResults<ExploredCase>;

// The results do not depend on the number of threads.
[[nodiscard]] ExploreResults explore(const Scenario& scenario, std::uint64_t seed,
                                     const CaseList& cases, const SweepOptions& options,
                                     const Progress& progress = {});

// Returns the case that this thread runs, or null. It serves the report of a crash.
[[nodiscard]] const ExploredCase* current_case();

}  // namespace drover::sim
