// States the invariants of the handover between allocations. See base/invariant.hpp.
#include "engine/client/handover/data_handovers.hpp"
#include "engine/client/handover/held_resources.hpp"

namespace drover::client {

BrokenInvariant HeldResources::broken_invariant() const {
    schema::ResourceAmounts rest = total_;
    for (const auto& [id, amounts] : held_) rest.add(amounts, -1);
    if (rest.cpu_mhz != 0 || rest.memory_mb != 0 || rest.disk_mb != 0)
        return "the held resources are summed wrongly";
    std::set<std::pair<std::string, Uuid>> by_unit;
    for (const auto& [id, ending] : ending_) {
        if (!held_.contains(id)) return "a released allocation still delays others";
        for (const std::string& unit : ending.units) by_unit.emplace(unit, id);
    }
    if (by_unit != ending_by_unit_) return "the index of held units differs from their holders";
    return std::nullopt;
}

BrokenInvariant DataHandovers::broken_invariant() const {
    for (const auto& [id, handover] : open_) {
        if (!begun_.contains(id)) return "a data handover could begin a second time";
        if (handover.replacement == id) return "an allocation hands its data over to itself";
    }
    return std::nullopt;
}

}  // namespace drover::client
