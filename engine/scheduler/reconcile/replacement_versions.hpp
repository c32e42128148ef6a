// Chooses the job version of a replacement that is not a step of a rollout. It has the version of
// the allocation that it replaces, so a crash, a drain or a lost node spreads no untried version.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "engine/state/types.hpp"

namespace drover::state {
class StateView;
}

namespace drover::scheduler {

enum class RolloutState : std::uint8_t {
    halted,  // it is paused or has failed, or awaits a promotion or its region's turn
    busy,    // it runs, but max_parallel of its allocations are not healthy yet
};

class ReplacementVersions {
public:
    // Always chooses the current version.
    ReplacementVersions() = default;
    // `job` must be the current version.
    ReplacementVersions(const state::StateView& view, state::JobPtr job);

    // Returns the earlier version that the replacement keeps, or null for the current version.
    [[nodiscard]] state::JobPtr kept(const state::AllocationRow& previous, RolloutState rollout);

private:
    state::JobPtr job_;
    state::JobPtr stable_;     // the newest stable version
    std::uint64_t stopped_{};  // the newest version that stopped the job
    std::map<std::pair<std::uint64_t, std::string>, bool> has_other_tasks_;  // by version and group
};

}  // namespace drover::scheduler
