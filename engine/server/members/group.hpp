// A read-only view of this server's Raft group. It combines the Raft state, the servers table and
// the last contact times. Internal.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "engine/control/autopilot.hpp"
#include "engine/raft/raft.hpp"
#include "engine/server/members/cluster_logger.hpp"
#include "engine/server/members/known_servers.hpp"
#include "engine/state/view.hpp"

namespace drover::server {

struct Group {
    const raft::Raft& raft;
    const state::StateView& view;
    const KnownServers& known;
    bool outside{};  // this server has been removed from the group

    // A removed server has no leader. Raft may still name one: a late message makes it follow that
    // leader again, and no further message arrives to end that.
    [[nodiscard]] std::optional<raft::RaftId> leader() const {
        return outside ? std::nullopt : raft.leader();
    }
    [[nodiscard]] bool is_member(raft::RaftId id) const { return raft.conf().contains(id); }
    [[nodiscard]] bool is_only_voter(raft::RaftId id) const;
    // Whether this server is a non-voter without a leader. It may have been removed without
    // noticing, because non-voters receive no vote requests.
    [[nodiscard]] bool is_stranded() const;
    // Whether this server has a leader and has applied everything known to be committed.
    [[nodiscard]] bool is_up_to_date() const;
    // The time since the last contact with the leader.
    [[nodiscard]] Duration last_contact(Instant now) const;
};

// Learners and leadership transfers require Raft protocol 3 on all servers.
[[nodiscard]] bool everybody_speaks_protocol_3(const state::StateView& view);
// Returns the members that have never registered in the servers table.
[[nodiscard]] std::set<raft::RaftId> members_without_row(const Group& group);
[[nodiscard]] GroupStatus group_status_of(const Group& group);

// ---- only on the leader

// Returns the most up-to-date voter among those heard from recently.
[[nodiscard]] std::optional<raft::RaftId> best_successor(const raft::Raft& raft);
[[nodiscard]] std::vector<control::SeenServer> seen_servers(const Group& group, Instant now);

}  // namespace drover::server
