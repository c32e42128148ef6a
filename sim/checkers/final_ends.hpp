// The check "final-end": in the state, no allocation's client status leaves complete or failed.
// Only a restored snapshot may take an end back. Below feature level 4 a server of an earlier
// release may lead, which has no such rule.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class FinalEnds {
public:
    // These allocations are new or have changed in the view.
    void look_at(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    std::map<Uuid, state::ClientStatus> ended_;
    std::uint64_t restore_index_{};
};

}  // namespace drover::sim
