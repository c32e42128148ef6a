// Runs a scenario on real agents, from their start to the verdict.
#pragma once

#include "sim/run/run.hpp"

namespace drover::sim {

struct RealOptions {
    std::string program;  // the path of `drover`
    std::string log_dir;  // empty: the logs are not kept
    RunProgress progress;
};

// The scenario must have no obstacle (support.hpp). The caller must be able to create a Site, and
// catch its exceptions. Time 0 is when the cluster is ready.
[[nodiscard]] RunReport run_real(const Scenario& scenario, std::uint64_t seed,
                                 const RealOptions& options);

}  // namespace drover::sim
