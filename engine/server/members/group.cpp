#include "engine/server/members/group.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/server.pb.h"

namespace drover::server {
namespace {

MemberStatus member_status_of(const schema::ServerInfo& away) {
    switch (away.departure()) {
        case schema::LEFT:
            return MemberStatus::left;
        case schema::FAILED:
            return MemberStatus::dead;
        default:
            return MemberStatus::comes;
    }
}

}  // namespace

bool Group::is_only_voter(raft::RaftId id) const {
    const auto& voters = raft.conf().voters;
    return voters.size() == 1 && voters.contains(id);
}

bool Group::is_stranded() const {
    if (outside || leader()) return false;
    const raft::ConfState& conf = raft.conf();
    return conf != raft::ConfState{} && !conf.votes(raft.id());
}

bool Group::is_up_to_date() const {
    return leader() && view.applied_index() >= raft.commit_index().value();
}

Duration Group::last_contact(Instant now) const {
    if (raft.leads()) return Duration::zero();
    return std::max(Duration::zero(), now - raft.last_contact());
}

bool everybody_speaks_protocol_3(const state::StateView& view) {
    return std::ranges::all_of(view.servers(), [](const state::ServerPtr& server) {
        return server->raft_protocol() >= 3 || server->departure() != schema::STAYS;
    });
}

std::set<raft::RaftId> members_without_row(const Group& group) {
    std::set<raft::RaftId> without = group.raft.conf().members();
    std::erase_if(without,
                  [&](raft::RaftId id) { return group.view.server(id.value()) != nullptr; });
    return without;
}

GroupStatus group_status_of(const Group& group) {
    const raft::Raft& raft = group.raft;
    GroupStatus status{raft.id(), group.outside, group.leader(), raft.term(), false, {}};
    status.settled = group.is_up_to_date() && group.is_member(raft.id());
    const auto add = [&](raft::RaftId id, MemberStatus standing) {
        status.servers.try_emplace(
            id, GroupServer{group.known.title(id), standing, group.known.last_heard(id)});
    };
    for (const raft::RaftId id : raft.conf().members()) {
        add(id, raft.conf().votes(id) ? MemberStatus::voter : MemberStatus::learner);
    }
    for (const state::ServerPtr& server : group.view.servers()) {
        add(raft::RaftId{server->raft_id()}, member_status_of(*server));
    }
    return status;
}

// Ties go to a server heard from since the last quorum check. That is only a preference, because
// right after a check no server qualifies.
std::optional<raft::RaftId> best_successor(const raft::Raft& raft) {
    std::optional<raft::RaftId> best;
    std::pair<raft::Index, bool> merits;
    for (const auto& [member, progress] : *raft.progress()) {
        if (member == raft.id() || !raft.conf().votes(member)) continue;
        if (!progress.heard_of_lately()) continue;
        const std::pair theirs{progress.match, progress.recent_active};
        if (best && theirs <= merits) continue;
        best = member;
        merits = theirs;
    }
    return best;
}

std::vector<control::SeenServer> seen_servers(const Group& group, Instant now) {
    const raft::Raft& raft = group.raft;
    std::vector<control::SeenServer> servers;
    for (const auto& [id, progress] : *raft.progress()) {
        control::SeenServer& one = servers.emplace_back();
        const state::ServerPtr row = group.view.server(id.value());
        one.raft_id = id.value();
        one.voter = raft.conf().votes(id);
        one.known = row != nullptr;
        one.came_back = row && row->departed_at_ns() != 0;
        one.heard = id == raft.id() ? now : group.known.last_heard(id);
        one.in_step = progress.state == raft::ProgressState::replicate;
        one.lacks = raft.last_index().value() - progress.match.value();
    }
    return servers;
}

}  // namespace drover::server
