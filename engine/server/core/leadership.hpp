// What a server has once it leads and has applied an entry of its own term. All of it can be worked
// out again from the state, so it is dropped at the end of the term and by a restore. Internal.
//
// Every command that this server appends goes through propose(). control::Leader predicts the state
// from those commands, and would plan on a wrong one if it missed any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/control/leader/leader.hpp"
#include "engine/server/core/planning.hpp"
#include "engine/server/members/member_reconciler.hpp"
#include "engine/server/members/removal.hpp"
#include "engine/server/tracking/expiries.hpp"

namespace drover::server {

class Leadership {
public:
    Leadership(const StepContext& step, const Prng& prng);

    // Returns why no draft of this write can be made yet, or null.
    [[nodiscard]] const char* reason_to_hold(const StepContext& step,
                                             const schema::Request& request) const;
    // `request` is empty for the leader's own entries.
    [[nodiscard]] Result<raft::Receipt> propose(StepContext& step, const control::EntryPtr& drafted,
                                                std::optional<RequestKey> request);
    [[nodiscard]] Result<raft::Receipt> take_out(StepContext& step, const Removal& removal,
                                                 std::optional<RequestKey> asked = std::nullopt,
                                                 const std::string& request_id = {});

    // Proposes what is due: changes of members and of the level, expiries, and the leader's orders.
    void work(StepContext& step, Planning& planning);
    [[nodiscard]] Instant next_deadline() const;

    void applied(const StepContext& step, std::uint64_t index, const schema::Entry& command,
                 const state::ApplyResult& result);
    void servers_changed(const StepContext& step);
    void offer_workers(const StepContext& step);
    void on(const PlanResponse& response);

    [[nodiscard]] raft::Term term() const { return term_; }
    [[nodiscard]] control::Leader& leader() { return leader_; }
    [[nodiscard]] const control::Leader& leader() const { return leader_; }
    [[nodiscard]] Expiries& expiries() { return expiries_; }
    [[nodiscard]] const control::Autopilot& autopilot() const { return steering_.autopilot(); }

private:
    void steer_members(StepContext& step);
    void raise_level(StepContext& step);

    raft::Term term_;
    control::Leader leader_;
    MemberReconciler steering_;
    std::optional<Instant> next_level_check_;  // none: nothing changed that could raise it
    Expiries expiries_;
    Instant first_level_deadline_;   // until then, requests wait for a new cluster's level
    std::uint64_t restore_index_{};  // of the latest restore that it has proposed
};

}  // namespace drover::server
