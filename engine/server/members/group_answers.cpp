#include "engine/server/members/group_answers.hpp"

#include "engine/server/members/feature_level.hpp"

namespace drover::server {
namespace {

const char* role_text(raft::Role role) {
    switch (role) {
        case raft::Role::follower:
            return "follower";
        case raft::Role::pre_candidate:
            return "pre-candidate";
        case raft::Role::candidate:
            return "candidate";
        case raft::Role::leader:
            return "leader";
    }
    return "follower";
}

}  // namespace

schema::RaftConfiguration raft_configuration(const Group& group) {
    schema::RaftConfiguration configuration;
    configuration.set_index(group.view.applied_index());
    for (const raft::RaftId id : group.raft.conf().members()) {
        schema::RaftPeer& peer = *configuration.add_servers();
        peer.set_raft_id(id.value());
        peer.set_leader(group.leader() == id);
        peer.set_voter(group.raft.conf().votes(id));
        const schema::ServerInfo* const known = group.known.find(id);
        if (known == nullptr) continue;
        peer.set_id(known->id());
        peer.set_name(known->name());
        peer.set_address(known->address());
        peer.set_raft_protocol(known->raft_protocol());
    }
    return configuration;
}

schema::LeaderInfo leader_info(const Group& group) {
    schema::LeaderInfo info;
    const auto leader = group.leader();
    if (!leader) return info;
    info.set_raft_id(leader->value());
    const schema::ServerInfo* const known = group.known.find(*leader);
    if (known == nullptr) return info;
    info.set_address(known->address());
    info.set_id(known->id());
    info.set_name(known->name());
    return info;
}

schema::RaftState raft_state(const Group& group, const schema::ServerInfo& self) {
    const raft::Raft& raft = group.raft;
    schema::RaftState state;
    state.set_raft_id(raft.id().value());
    const bool learner = raft.conf().learners.contains(raft.id());
    state.set_role(group.outside ? "removed" : learner ? "learner" : role_text(raft.role()));
    state.set_term(raft.term().value());
    state.set_commit_index(raft.commit_index().value());
    state.set_applied_index(group.view.applied_index());
    state.set_first_index(raft.first_index().value());
    state.set_last_index(raft.last_index().value());
    if (const auto leader = group.leader()) state.set_leader_raft_id(leader->value());
    state.set_digest(group.view.digest().text());
    state.set_raft_protocol(self.raft_protocol());
    state.set_release(self.release());
    return state;
}

bool is_about_group(const schema::Query& query) {
    return query.has_raft_configuration() || query.has_raft_state() || query.has_leader() ||
           query.has_upgrade_status();
}

void fill_about_group(schema::Response& response, const schema::Query& query, const Group& group,
                      const schema::ServerInfo& self) {
    if (query.has_raft_configuration()) {
        *response.mutable_raft_configuration() = raft_configuration(group);
    } else if (query.has_raft_state()) {
        *response.mutable_raft_state() = raft_state(group, self);
    } else if (query.has_upgrade_status()) {
        *response.mutable_upgrade_status() = upgrade_status(group);
    } else {
        *response.mutable_leader() = leader_info(group);
    }
}

}  // namespace drover::server
