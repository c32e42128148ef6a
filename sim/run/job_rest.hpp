// Decides whether the jobs that come from job files have converged. Such a job may have any block,
// so two tests complement each other: the allocations are counted without the scheduler, and a dry
// run of the scheduler must find nothing left to do. The dry run finds every missed evaluation.
#pragma once

#include <map>
#include <string>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;

class JobRest {
public:
    // The faults have ended at this moment.
    explicit JobRest(const World& world);

    // Describes the first thing that is not at rest, or returns an empty string. `in_full` adds the
    // job's allocations and evaluations.
    [[nodiscard]] std::string missing(const World& world, const state::StateView& view,
                                      bool in_full);

private:
    [[nodiscard]] std::string missing_launch(const state::StateView& view,
                                             const schema::Job& job) const;

    WallTime began_;
    std::uint64_t first_index_{};
    Instant launches_end_;
    std::uint64_t last_launch_index_{};  // periodic launches up to this index must come to rest
    // The answer depends on little but the state, so a negative one is kept for a while.
    std::string reason_;
    std::uint64_t reason_index_{};
    Instant reason_expires_{};
};

}  // namespace drover::sim
