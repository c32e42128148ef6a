// Generates the scenarios that `sim upgrade-proof` runs: one for each upgrade path from one release
// to the next.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct Proof {
    std::string from, to;  // each is a release number or HEAD
    // An optional scenario whose cluster, load, world and checks replace the defaults.
    std::string like_text, like_file;
    std::shared_ptr<const ImportedState> state{};  // stands for its `cluster.state`
    std::string more_steps{};                      // a YAML list for the timeline of each path
};

struct ProofCase {
    std::string name;
    std::string text;  // the scenario as YAML, which --keep writes to a file
    Scenario scenario;
};

[[nodiscard]] Result<std::vector<ProofCase>> proof_cases(Proof proof);

}  // namespace drover::sim
