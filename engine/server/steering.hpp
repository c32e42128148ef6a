// What a leader changes about who belongs to its group: it keeps consensus' configuration in step
// with the table of servers, and does what control::Autopilot says about votes and about the dead.
// One change at a time; what is refused meanwhile comes up again. Internal.
#pragma once

#include <optional>
#include <utility>

#include "engine/control/autopilot.hpp"
#include "engine/raft/conf_change.hpp"
#include "engine/schema/server.pb.h"
#include "engine/server/group.hpp"

namespace drover::server {

struct MemberChange {
    raft::RaftId id;
    raft::ConfChangeKind kind{};
    schema::Departure departure = schema::STAYS;  // why it is removed
    friend bool operator==(const MemberChange&, const MemberChange&) = default;
};

class Steering {
public:
    Steering(control::Autopilot autopilot, Instant now)
        : autopilot_{std::move(autopilot)}, next_comparison_{now} {}

    void configure(const control::AutopilotConfig& config) { autopilot_.configure(config); }
    [[nodiscard]] const control::Autopilot& autopilot() const { return autopilot_; }

    // Table or configuration has changed.
    void compare_again(Instant now) { next_comparison_ = now; }
    // Where the two differ: who made itself known is to be added, who is marked is to go.
    [[nodiscard]] std::optional<MemberChange> difference(Instant now, const Group& group);
    [[nodiscard]] std::optional<MemberChange> autopilots_wish(Instant now, const Group& group);
    [[nodiscard]] Instant next_deadline() const;

private:
    control::Autopilot autopilot_;
    std::optional<Instant> next_comparison_;  // none: they agree
};

}  // namespace drover::server
