// The leader's membership reconciler. It keeps the Raft configuration in sync with the servers
// table, and applies control::Autopilot's promotions and removals. Changes are made one at a time,
// and a rejected change is retried later. Internal.
#pragma once

#include <optional>
#include <utility>

#include "engine/control/autopilot.hpp"
#include "engine/raft/conf_change.hpp"
#include "engine/schema/server.pb.h"
#include "engine/server/members/group.hpp"

namespace drover::server {

struct MemberChange {
    raft::RaftId id;
    raft::ConfChangeKind kind{};
    schema::Departure departure = schema::STAYS;  // the reason for a removal
    friend bool operator==(const MemberChange&, const MemberChange&) = default;
};

class MemberReconciler {
public:
    MemberReconciler(control::Autopilot autopilot, Instant now)
        : autopilot_{std::move(autopilot)}, next_comparison_{now} {}

    void configure(const control::AutopilotConfig& config) { autopilot_.configure(config); }
    [[nodiscard]] const control::Autopilot& autopilot() const { return autopilot_; }

    // Call this when the servers table or the Raft configuration has changed.
    void compare_again(Instant now) { next_comparison_ = now; }
    // Returns the next change needed: adding a registered server, or removing one marked as
    // departed.
    [[nodiscard]] std::optional<MemberChange> difference(Instant now, const Group& group);
    [[nodiscard]] std::optional<MemberChange> autopilot_change(Instant now, const Group& group);
    [[nodiscard]] Instant next_deadline() const;

private:
    control::Autopilot autopilot_;
    std::optional<Instant> next_comparison_;  // nullopt while table and configuration agree
};

}  // namespace drover::server
