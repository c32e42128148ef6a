#include "engine/state/volume_totals.hpp"

#include <algorithm>

#include "engine/schema/objects/host_volumes.hpp"

namespace drover::state {

VolumeTotals volume_totals(const Tables& tables, const Uuid& node) {
    const VolumeTotals* const totals = tables.derived.volume_totals.find(node);
    return totals != nullptr ? *totals : VolumeTotals{};
}

void count_volume(VolumeTotals& totals, const schema::HostVolume& volume, int sign) {
    totals.stored += sign;
    if (schema::has_failed(volume)) return;
    totals.live += sign;
    if (schema::is_built_in(volume))
        totals.bytes += sign * std::max(schema::reserved_bytes(volume),
                                        schema::reserved_bytes(schema::as_requested(volume)));
}

}  // namespace drover::state
