// The check "complete": a batch allocation that the servers did not stop is complete only if its
// task has exited with 0 on the simulated machine. Allocations that were placed below feature
// level 4 are not judged, since a server of an earlier release may have taken their reports.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class Completions {
public:
    // These allocations are new or have changed in the view.
    void look_at(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    bool was_below_level_{};             // in the previous view
    std::uint64_t judged_after_{};       // a create index
    std::map<Uuid, std::size_t> nodes_;  // their numbers in the world
};

}  // namespace drover::sim
