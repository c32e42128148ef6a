// The first row of an upgrade proof: the newer release reads all that the older one can write, and
// writes no new type of entry before the upgrade is finalized.
#pragma once

#include "engine/base/result.hpp"
#include "sim/upgrade_proof/report.hpp"

namespace drover::sim {

// Errc::not_found where a release has no record of its messages beside its engine.
[[nodiscard]] Result<ProofRow> compare_schemas(const Proof& proof);

}  // namespace drover::sim
