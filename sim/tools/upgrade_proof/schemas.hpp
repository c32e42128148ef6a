// Computes the first row of an upgrade proof. The row passes if the newer release can read
// everything that the older release writes, and writes no new log entry type before the upgrade is
// finalized.
#pragma once

#include "engine/base/result.hpp"
#include "sim/tools/upgrade_proof/report.hpp"

namespace drover::sim {

// Fails with Errc::not_found if a release has no Protobuf descriptor set next to its engine.
[[nodiscard]] Result<ProofRow> compare_schemas(const Proof& proof);

}  // namespace drover::sim
