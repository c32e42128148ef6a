#include "engine/server/members/member_reconciler.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/server/members/feature_level.hpp"

namespace drover::server {
namespace {

constexpr Duration comparison_interval = std::chrono::seconds{1};

}  // namespace

// A new server is added as a non-voter first, so that it cannot weaken the quorum while it catches
// up. Raft protocol 2 has only voters, so a new server votes at once while any server uses protocol
// 2.
std::optional<MemberChange> MemberReconciler::difference(Instant now, const Group& group) {
    if (!next_comparison_ || now < *next_comparison_) return std::nullopt;
    next_comparison_.reset();
    for (const state::ServerPtr& server : group.view.servers()) {
        const raft::RaftId id{server->raft_id()};
        const bool goes = server->departure() != schema::STAYS;
        if (group.is_member(id) != goes || id == group.raft.id()) continue;
        next_comparison_ = now + comparison_interval;
        // The leader that marked this server as leaving lost leadership before it could remove the
        // server.
        if (goes) return MemberChange{id, raft::ConfChangeKind::remove, server->departure()};
        return MemberChange{id, everybody_speaks_protocol_3(group.view)
                                    ? raft::ConfChangeKind::add_learner
                                    : raft::ConfChangeKind::add_voter};
    }
    return std::nullopt;
}

// Dead servers are removed only from feature level 3 and Raft protocol 3 on. Only then can they
// rejoin by themselves, and only then are servers identified by ID rather than by address.
std::optional<MemberChange> MemberReconciler::autopilot_change(Instant now, const Group& group) {
    if (now < autopilot_.next_poll()) return std::nullopt;
    const control::MemberChanges due = autopilot_.poll(now, seen_servers(group, now));
    if (!due.promote.empty()) {
        SOMETIMES("server.learner_promoted");
        return MemberChange{raft::RaftId{due.promote.front()}, raft::ConfChangeKind::add_voter};
    }
    if (due.remove.empty() || !check_departure(group.view) ||
        !everybody_speaks_protocol_3(group.view)) {
        return std::nullopt;
    }
    return MemberChange{raft::RaftId{due.remove.front()}, raft::ConfChangeKind::remove,
                        schema::FAILED};
}

Instant MemberReconciler::next_deadline() const {
    return std::min(autopilot_.next_poll(), next_comparison_.value_or(Instant::max()));
}

}  // namespace drover::server
