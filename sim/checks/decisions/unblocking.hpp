// A part of the check "pacing": "A node change unblocks only as many evaluations as its free
// capacity may serve." So an evaluation that lacks CPU, memory or disk is not planned again and
// again while no node has had room for one of its instances.
#pragma once

#include <cstdint>
#include <map>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class UnblockingChecker {
public:
    void planned(World& world, const ServerProcess& leader, const server::ComputePlan& order);

private:
    struct Streak {
        raft::Term term{};
        std::uint64_t snapshot_index{};  // a rejected plan is made again with the same one
        int needless_plans{};
    };

    std::map<state::JobKey, Streak> streaks_;
};

}  // namespace drover::sim
