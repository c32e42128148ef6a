// What this server knows of its Raft group beside consensus: who the other servers are, who leads,
// and whether it is a member itself. It registers the server, learns that it was removed, asks to
// rejoin, and logs these events. Internal.
//
// A server that is outside its group has no leader, and registers only if it may return. This class
// changes the membership, the registration and Raft's leader together. Otherwise a removed server
// could undo its removal, or hold requests for a leader that no longer contacts it.
#pragma once

#include <optional>
#include <string>

#include "engine/server/members/clock_skew.hpp"
#include "engine/server/members/group.hpp"
#include "engine/server/members/own_membership.hpp"
#include "engine/server/members/registration.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

class GroupMembership {
public:
    GroupMembership(Instant now, Duration election_timeout)
        : registration_{now}, logger_{now, election_timeout} {}

    [[nodiscard]] Group group(const raft::Raft& raft, const state::StateView& view) const {
        return {raft, view, known_, own_.outside()};
    }

    // ---- the other servers

    // Call this when the servers table or the Raft configuration has changed.
    void servers_changed(Step& step, const Group& group, const Config& config);
    // Returns true if the leader differs from that of the previous call.
    [[nodiscard]] bool note_leader(Instant now, std::optional<raft::RaftId> leader);
    void heard_from(raft::RaftId peer, Instant now) { known_.hear(peer, now); }
    void observe_clock(Step& step, const raft::Message& message) {
        clock_skew_.observe(step, known_, message.from, message.sent_at_ns);
    }
    [[nodiscard]] const ClockSkew& clock_skew() const { return clock_skew_; }
    void log_changes(Step& step, const Group& group);

    // ---- this server's membership

    void started(const Group& group);
    void snapshot_installed(const Group& group);
    // These two return `taken_out` and true if the server has just left its group. The caller must
    // then reject the requests that wait for entries.
    [[nodiscard]] OwnMembership::NoticeResult hear(Instant now, raft::RaftId from,
                                                   const NoMember& notice, raft::Raft& raft,
                                                   const state::StateView& view);
    [[nodiscard]] bool conf_changed(Instant now, bool was_member, raft::Raft& raft,
                                    const state::StateView& view);
    [[nodiscard]] bool wants_to_return(const Group& group) const;
    // These two see the host's requests and responses, one of which may be the server's departure.
    void requested(const RequestReceived& input, const schema::ServerInfo& self);
    void answered(Step& step, Ticket ticket, const schema::Response& response);

    // ---- this server's registration

    // Returns true if the server must register. A server in doubt asks a peer instead.
    [[nodiscard]] bool poll_registration(Step& step, const Group& group,
                                         const schema::ServerInfo& self);
    [[nodiscard]] bool may_rejoin(Instant now) const;
    [[nodiscard]] RequestPtr begin_registration(const schema::ServerInfo& self);
    void end_registration(Instant now) { registration_.end(now); }
    void self_changed(Instant now) { registration_.metadata_changed(now); }
    [[nodiscard]] bool is_registered(const Group& group, const schema::ServerInfo& self) const {
        return registration_.is_known(group, self);
    }

    [[nodiscard]] std::optional<Instant> next_deadline(const Group& group,
                                                       const schema::ServerInfo& self) const;

private:
    void leave(Instant now, raft::Raft& raft, bool may_return, const std::string& how);

    KnownServers known_;
    std::optional<raft::RaftId> leader_;
    OwnMembership own_;
    Registration registration_;
    ClusterLogger logger_;
    ClockSkew clock_skew_;
};

// The leader stops contacting a removed server, so a server that was partitioned learns of its
// removal only when it sends something. Non-voters never request votes, so every request is
// checked.
void tell_if_no_member(Step& step, const Group& group, raft::RaftId from);

}  // namespace drover::server
