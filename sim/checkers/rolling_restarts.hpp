// Checks that a rolling restart never holds more allocations than max_parallel. It remembers the
// restarts that failed, so it still counts one whose records were collected as garbage.
#pragma once

#include <cstdint>
#include <map>

#include "engine/base/uuid.hpp"
#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class TurnChecker {
public:
    void look(World& world);

private:
    struct Rollout {
        std::uint64_t job_modify_index{};
        std::map<Uuid, std::uint64_t> granted;  // the last turn of each allocation
        // For each allocation that failed in its turn: its latest replacement, or else itself.
        std::map<Uuid, state::AllocationPtr> failed;
    };
    static void check(World& world, const state::StateView& view, const state::JobPtr& job,
                      Rollout& rollout);

    std::map<state::JobKey, Rollout> rollouts_;
    std::uint64_t checked_index_{};
    std::uint64_t restore_index_{};
    bool saw_other_release_ = false;  // 0.3.0 collects the records of a failed restart
};

}  // namespace drover::sim
