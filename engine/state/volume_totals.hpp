// Reads and computes the sums over a node's dynamic host volumes.
#pragma once

#include "engine/state/tables.hpp"

namespace drover::state {

[[nodiscard]] VolumeTotals volume_totals(const Tables& tables, const Uuid& node);
// Adds the volume to the totals, or takes it out if `sign` is -1.
void count_volume(VolumeTotals& totals, const schema::HostVolume& volume, int sign);

}  // namespace drover::state
