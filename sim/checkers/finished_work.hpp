// Batch work that has been done is not done again: after an allocation has completed by itself, no
// other one of its name is placed for the same work.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class FinishedWork {
public:
    // These allocations are new or have changed in the view.
    void look_at(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    // Job, when it was created, what it does, and the allocation's name.
    using Work = std::tuple<std::string, std::uint64_t, std::uint64_t, std::string>;

    std::map<Work, std::uint64_t> done_;  // at which index that was known
};

}  // namespace drover::sim
