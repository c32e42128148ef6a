#include "engine/server/members/registration.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"

namespace drover::server {
namespace {

constexpr Duration interval = std::chrono::seconds{1};
constexpr Duration leader_timeout = std::chrono::seconds{10};

// Returns when a non-voter starts to doubt its membership. It has no election timer, so it never
// forgets a leader that has removed it during a partition.
std::optional<Instant> doubts_from(const Group& group) {
    if (group.outside || !group.leader() || group.raft.leads()) return std::nullopt;
    if (group.raft.conf().votes(group.raft.id())) return std::nullopt;
    return group.raft.last_contact() + leader_timeout;
}

}  // namespace

bool Registration::is_known(const Group& group, const schema::ServerInfo& self) const {
    const state::ServerPtr row = group.view.server(self.raft_id());
    return row && (row == row_ || same_server(*row, self));
}

// A permanently removed server does not register again; only another party can add it. A leaving
// server must not undo its departure by registering either.
Registration::Need Registration::need(const Group& group, const OwnMembership& belonging,
                                      const schema::ServerInfo& self) const {
    if (under_way_) return Need::nothing;
    if (belonging.outside()) return belonging.wants_to_return() ? Need::question : Need::nothing;
    if (group.is_stranded()) return Need::question;
    const bool said_that_it_goes = belonging.leaves() && group.view.server(self.raft_id());
    return is_known(group, self) || said_that_it_goes ? Need::nothing : Need::registration;
}

Registration::Need Registration::due(Instant now, const Group& group,
                                     const OwnMembership& belonging,
                                     const schema::ServerInfo& self) {
    const auto doubts = under_way_ ? std::nullopt : doubts_from(group);
    const bool has_doubts = doubts && now >= *doubts;
    if (has_doubts) SOMETIMES("server.non_voter_doubts_membership");
    const Need needed = has_doubts ? Need::question : need(group, belonging, self);
    if (needed == Need::nothing) {
        if (is_known(group, self)) row_ = group.view.server(self.raft_id());
        return needed;
    }
    if (now < next_try_) return Need::nothing;
    if (needed == Need::registration && group.leader()) return needed;
    pause(now);
    return needed == Need::question ? needed : Need::nothing;
}

std::optional<Instant> Registration::next_deadline(const Group& group,
                                                   const OwnMembership& belonging,
                                                   const schema::ServerInfo& self) const {
    if (need(group, belonging, self) != Need::nothing) return next_try_;
    const auto doubts = under_way_ ? std::nullopt : doubts_from(group);
    if (!doubts) return std::nullopt;
    return std::max(*doubts, next_try_);
}

std::optional<raft::RaftId> Registration::next_server_to_ask(const Group& group) {
    const auto next = group.known.next_after(last_asked_, group.raft.id());
    if (next) last_asked_ = *next;
    return next;
}

void Registration::end(Instant now) {
    under_way_ = false;
    pause(now);
}

void Registration::pause(Instant now) { next_try_ = now + interval; }

// Programs that poll the members must get to see the effect of `force-leave`.
void Registration::stay_out(Instant now) { rejoin_at_ = now + std::chrono::seconds{5}; }

void Registration::metadata_changed(Instant now) {
    row_.reset();
    hurry(now);
}

}  // namespace drover::server
