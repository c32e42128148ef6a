// The replica that the parts of a server work on, for the length of one step. The simulator copies
// a server as a value, so no part may keep this or a reference to another part. Internal.
#pragma once

#include <cstdint>

#include "engine/control/mint.hpp"
#include "engine/server/members/group_membership.hpp"
#include "engine/server/snapshots/applied_state.hpp"
#include "engine/server/step.hpp"
#include "engine/server/tracking/proposal_tracker.hpp"

namespace drover::server {

struct StepContext : Step {
    const Config& config;
    raft::Raft& raft;
    const AppliedState& state;  // only Server::Core applies entries
    GroupMembership& members;
    // They outlive the leadership that made them, because a later leader may still commit them.
    ProposalTracker& proposals;
    Prng& ids;
    std::uint64_t& last_work;

    [[nodiscard]] const state::StateView& view() const { return state.view(); }
    [[nodiscard]] Group group() const { return members.group(raft, view()); }
    [[nodiscard]] control::Mint mint() const { return {wall, ids}; }
    [[nodiscard]] WorkId new_work() { return WorkId{++last_work}; }
};

}  // namespace drover::server
