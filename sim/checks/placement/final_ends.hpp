// The check "final-end": once an allocation's client status is complete or failed, the status never
// changes, except when a snapshot is restored. The check is off below feature level 4, where the
// leader may run an earlier release that lacks this rule.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class FinalStatusChecker {
public:
    // `changed` lists the allocations that are new or modified in `view`.
    void check(World& world, const state::StateView& view, const std::vector<Uuid>& changed);

private:
    std::map<Uuid, std::uint64_t> sequences_;  // of the latest report
    std::map<Uuid, state::ClientStatus> ended_;
    std::uint64_t restore_index_{};
};

}  // namespace drover::sim
