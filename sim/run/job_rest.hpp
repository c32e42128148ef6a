// Decides whether jobs have converged: their allocations really run, and the model in sim/model
// finds nothing left for the servers to do.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/state/view.hpp"

namespace drover::sim {

class World;
struct Excuse;

class JobRest {
public:
    using Excused = std::vector<const Excuse*>;

    // The faults have ended at this moment.
    explicit JobRest(const World& world);

    // Describes the first thing that is not at rest, or returns an empty string. `in_full` adds the
    // job's allocations and evaluations.
    [[nodiscard]] std::string missing(const World& world, const state::StateView& view,
                                      bool in_full);
    // Whether the allocation is a recent failure of a job that fails for ever. Its poststop tasks
    // may then still run. It must be asked after missing().
    [[nodiscard]] bool excuses_cleanup(const World& world, const state::AllocationRow& row);
    // Counts the cases and the excuses of the last look, which has found the jobs at rest.
    void conclude(World& world) const;

private:
    [[nodiscard]] std::string missing_launch(const state::StateView& view,
                                             const schema::Job& job) const;
    [[nodiscard]] std::string first_unrest(const World& world, const state::StateView& view,
                                           bool in_full);
    [[nodiscard]] bool is_new_launch(const World& world, const state::StateView& view,
                                     const state::JobKey& key);

    WallTime began_;
    std::uint64_t first_index_{};
    // When each attempt of each launch was first seen in this phase.
    std::map<std::pair<state::JobKey, std::uint64_t>, Instant> launches_;
    std::uint64_t judged_jobs_{}, imported_jobs_{};
    Excused excused_;
    std::map<state::JobKey, Instant> excused_launches_;
    // The answer depends on little but the state, so a negative one is kept for a while.
    std::string reason_;
    std::uint64_t reason_index_{};
    Instant reason_expires_{};
};

}  // namespace drover::sim
