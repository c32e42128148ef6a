// Implements the `sim upgrade-proof` command, and what `sim downtime` shares with it.
#pragma once

#include "sim/cli/arguments.hpp"
#include "sim/tools/downtime/comparison.hpp"
#include "sim/tools/upgrade_proof/report.hpp"

namespace drover::sim {

// Reads OLD, NEW and --like.
[[nodiscard]] Result<Proof> read_releases(const Arguments& arguments);
[[nodiscard]] Result<SeedRange> read_proof_seeds(const std::string& text, SeedRange usual);
[[nodiscard]] Result<void> find_engines(const Proof& proof);
// Adds each seed to the comparison, and prints the progress.
void compare_downtime(downtime::Comparison& comparison, SeedRange seeds);

// Returns the exit code.
[[nodiscard]] int prove_upgrade(const Arguments& arguments);

}  // namespace drover::sim
