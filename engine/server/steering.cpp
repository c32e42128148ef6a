// See steering.hpp.
#include "engine/server/steering.hpp"

#include <algorithm>

#include "engine/server/feature_level.hpp"

namespace drover::server {
namespace {

constexpr Duration comparison_interval = std::chrono::seconds{1};

}  // namespace

// A newcomer is first added without a vote: one that must still catch up cannot make a majority
// harder to reach. Raft protocol 2 knows voters only, so while somebody speaks it a newcomer votes
// at once.
std::optional<MemberChange> Steering::difference(Instant now, const Group& group) {
    if (!next_comparison_ || now < *next_comparison_) return std::nullopt;
    next_comparison_.reset();
    for (const state::ServerPtr& server : group.view.servers()) {
        const raft::RaftId id{server->raft_id()};
        const bool goes = server->departure() != schema::STAYS;
        if (group.is_member(id) != goes || id == group.raft.id()) continue;
        next_comparison_ = now + comparison_interval;
        // Whoever noted that it goes led no longer when the removal was due.
        if (goes) return MemberChange{id, raft::ConfChangeKind::remove, server->departure()};
        return MemberChange{id, everybody_speaks_protocol_3(group.view)
                                    ? raft::ConfChangeKind::add_learner
                                    : raft::ConfChangeKind::add_voter};
    }
    return std::nullopt;
}

// Who is dead is removed only where it can come back by itself, and where servers have ids that an
// address cannot be taken for: from feature level 3 and Raft protocol 3 on.
std::optional<MemberChange> Steering::autopilots_wish(Instant now, const Group& group) {
    if (now < autopilot_.next_look()) return std::nullopt;
    const control::MemberChanges due = autopilot_.look(now, seen_servers(group, now));
    if (!due.promote.empty()) {
        return MemberChange{raft::RaftId{due.promote.front()}, raft::ConfChangeKind::add_voter};
    }
    if (due.remove.empty() || !check_departure(group.view) ||
        !everybody_speaks_protocol_3(group.view)) {
        return std::nullopt;
    }
    return MemberChange{raft::RaftId{due.remove.front()}, raft::ConfChangeKind::remove,
                        schema::FAILED};
}

Instant Steering::next_deadline() const {
    return std::min(autopilot_.next_look(), next_comparison_.value_or(Instant::max()));
}

}  // namespace drover::server
