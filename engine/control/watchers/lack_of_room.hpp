// Judges a deployment whose progress deadline passes while it waits for capacity or for a quota.
// That wait says nothing against the version, so it must not halt the rollout for good.
#pragma once

#include <optional>
#include <span>

#include "engine/base/time.hpp"
#include "engine/state/view.hpp"

namespace drover::control {

using Members = std::span<const state::AllocationPtr>;

// An allocation that has waited for room gets the whole deadline from its placement. Returns how
// much of that is left, or nothing.
[[nodiscard]] std::optional<Duration> time_left_after_wait(const state::StateView& view,
                                                           const schema::Deployment& deployment,
                                                           Members members, WallTime now);

enum class RoomVerdict : std::uint8_t {
    fails,        // something else is wrong too, or the job is to be reverted
    resumes,      // it fails, and a new deployment goes on when there is room
    keeps_going,  // a failure would stop its healthy canaries, and free their room in a loop
};
[[nodiscard]] RoomVerdict judge_lack_of_room(const state::StateView& view, const schema::Job& job,
                                             const schema::Deployment& deployment, Members members,
                                             bool auto_reverts);

}  // namespace drover::control
