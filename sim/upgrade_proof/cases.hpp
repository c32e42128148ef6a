// The ways in which a cluster can go from one release to the next, each as a scenario: what
// `sim upgrade-proof` runs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct Proof {
    std::string from, to;  // releases, or HEAD
    // A scenario whose cluster, load, world and checks take the place of the usual ones.
    std::string like_text, like_file;
};

struct ProofCase {
    std::string name;
    std::string text;  // the scenario's file, for whoever wants to run or change it
    Scenario scenario;
};

[[nodiscard]] Result<std::vector<ProofCase>> proof_cases(const Proof& proof);

}  // namespace drover::sim
