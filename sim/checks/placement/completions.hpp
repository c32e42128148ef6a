// The check "complete": a batch allocation that the servers did not stop may be complete only if
// its task has exited with 0 on the simulated machine. Allocations placed below feature level 4 are
// not checked, because a server of an earlier release may have accepted their status updates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class CompletionChecker {
public:
    // `changed` lists the allocations that are new or modified in `view`.
    void check(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    bool was_below_level_{};         // true if the previous view was below feature level 4
    std::uint64_t checked_after_{};  // only allocations created after this index are checked
    // The shortest max_run_duration of each allocation, because its node may miss an update.
    std::map<Uuid, Duration> limits_;
};

}  // namespace drover::sim
