// This server's own membership: it registers, learns that it was removed, asks to rejoin, and logs
// these events. own_membership.hpp and registration.hpp make the decisions, and this file applies
// them. See core.hpp.
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/members/routing.hpp"

namespace drover::server {

void Server::Core::servers_changed(Step& step) {
    KnownServers::ById servers;
    // Server metadata from the host is used until the log replaces it or removes the server.
    const raft::ConfState& conf = raft_.conf();
    for (const auto* configured : {&config_.contacts, &config_.bootstrap}) {
        for (const ServerInfoPtr& server : *configured) {
            if (conf == raft::ConfState{} || conf.contains(raft::RaftId{server->raft_id()})) {
                servers[server->raft_id()] = server;
            }
        }
    }
    for (const state::ServerPtr& server : view().servers()) {
        if (!server->address().empty()) servers[server->raft_id()] = server;
    }
    if (known_.learn(std::move(servers))) {
        UpdatePeers update;
        for (const auto& [id, server] : known_.all()) update.servers.push_back(server);
        step.emit(std::move(update));
    }
    news_.servers_changed();
    if (!leadership_) return;
    offer_workers();
    leadership_->steering.compare_again(step.now);
}

// A server that crashed while it joined has stored a term, but no address of a member that it could
// ask whether it was removed since. Only the join handshake can bring it back.
bool Server::Core::wants_to_return() const {
    if (belonging_.outside()) return belonging_.wants_to_return();
    return !group().leader() && raft_.term() != raft::Term{} && !raft_.conf().votes(raft_.id()) &&
           !known_.next_after({}, raft_.id());
}

void Server::Core::make_self_known(Step& step) {
    switch (registration_.due(step.now, group(), belonging_, *config_.self)) {
        case Registration::Need::nothing:
            return;
        case Registration::Need::registration:
            return register_self(step, std::nullopt);
        case Registration::Need::question:
            break;
    }
    const auto whom = registration_.next_server_to_ask(group());
    if (!whom) return;
    // Any request serves as a probe: a server tells a non-member that it is outside, and whether it
    // may rejoin.
    auto question = std::make_shared<schema::Request>();
    question->mutable_query()->mutable_leader();
    question->set_consistency(schema::STALE);
    step.emit(SendMessage{*whom, ForwardedRequest{Ticket{}, question}});
}

// A removed server hears from no leader, so it registers through a member.
void Server::Core::register_self(Step& step, std::optional<raft::RaftId> through) {
    auto request = std::make_shared<schema::Request>();
    *request->mutable_register_server()->mutable_server() = *config_.self;
    registration_.begin();
    accept(step, OwnWork{through}, std::move(request));
}

// The leader stops contacting a removed server, so a server that was partitioned learns of its
// removal only when it sends something. Non-voters never request votes, so every request is
// checked. A server that has a row is either joining or allowed to rejoin.
void Server::Core::tell_if_no_member(Step& step, raft::RaftId from) {
    if (raft_.conf() == raft::ConfState{} || group().is_member(from)) return;
    const bool may_return = view().server(from.value()) != nullptr;
    step.emit(SendMessage{from, NoMember{raft::Index{view().applied_index()}, may_return}});
}

void Server::Core::on(Step& step, raft::RaftId from, const NoMember& notice) {
    const raft::RaftId self = raft_.id();
    const bool has_row = view().server(self.value()) != nullptr;
    // A snapshot from just before its admission has its row, but does not make it a member.
    // A log that ends even earlier lacks the row too, and then the sender's row counts.
    const bool was_admitted =
        group().is_member(self) || ((has_row || notice.may_return) && group().is_stranded());
    const auto result = belonging_.hear(notice, {raft_.commit_index(), was_admitted, has_row});
    if (result == OwnMembership::NoticeResult::none) return;
    if (result == OwnMembership::NoticeResult::taken_out) {
        SOMETIMES("server.removal_learnt_from_peer");
        if (notice.may_return && !group().is_member(self))
            SOMETIMES("server.half_admitted_server_removed");
        raft_.abstain(step.now);
        const schema::ServerInfo* const teller = known_.find(from);
        leave(step, notice.may_return,
              "before index " + std::to_string(notice.index.value()) + ", as " +
                  (teller == nullptr ? "server " + std::to_string(from.value()) : teller->name()) +
                  " tells");
    }
    if (belonging_.wants_to_return() && !registration_.under_way() &&
        registration_.may_rejoin(step.now))
        register_self(step, from);
}

void Server::Core::leave(Step& step, bool may_return, const std::string& how) {
    belonging_.take_out(may_return, how);
    registration_.pause(step.now);  // the server may already be rejoining
    raft_.forget_leader();
    // A removed server receives no more entries, so fail the requests that wait for them. Forwarded
    // writes stay pending, because the leader may still answer.
    for (const Phase phase : {Phase::held, Phase::reading, Phase::confirmed, Phase::parked}) {
        for (const RequestKey key : requests_.in_phase(phase))
            refuse(step, key, removed_from_group());
    }
}

// Logs cluster changes. Few steps have any, so is_due() is checked first.
void Server::Core::tell_news(Step& step) {
    if (auto line = belonging_.take_log_line()) step.emit(std::move(*line));
    if (raft_.conf() == raft::ConfState{}) return;  // no cluster has been formed yet
    const Group group = this->group();
    const bool settled = group.is_up_to_date() || group.outside;
    if (!news_.is_due(step.now, group.leader(), raft_.term(), settled)) return;
    for (Report& line : news_.poll(step.now, group_status_of(group))) step.emit(std::move(line));
}

}  // namespace drover::server
