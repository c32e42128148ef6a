// Checks that a rolling restart never occupies more than max_parallel allocations. The checker
// remembers failed restarts, so it still counts a restart whose allocations were garbage-collected.
#pragma once

#include <cstdint>
#include <map>

#include "engine/base/uuid.hpp"
#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class RollingRestartChecker {
public:
    void check(World& world);
    // Runs after each step, because an allocation can be stopped and collected between two checks.
    void follow_failures(const state::StateView& view);

private:
    struct Rollout {
        std::uint64_t job_modify_index{};
        std::map<Uuid, std::uint64_t> granted;  // the last restart granted to each allocation
        // Maps each allocation that failed during its restart to its latest replacement, or to
        // itself if it has none.
        std::map<Uuid, state::AllocationPtr> failed;
    };
    static void check_job(World& world, const state::StateView& view, const state::JobPtr& job,
                          Rollout& rollout);

    std::map<state::JobKey, Rollout> rollouts_;
    std::uint64_t checked_index_{};
    std::uint64_t restore_index_{};
    // release 0.3.0 garbage-collects the allocations of a failed restart
    bool saw_other_release_ = false;
};

}  // namespace drover::sim
