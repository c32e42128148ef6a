#include "engine/server/members/group_membership.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/members/removal.hpp"

namespace drover::server {
namespace {

// A new cluster stays at the lowest feature level, and refuses a restore, until all its servers
// have registered. A retry does no harm, so a lost registration does not wait for the usual
// timeout.
constexpr Duration registration_timeout = std::chrono::seconds{5};

}  // namespace

void GroupMembership::servers_changed(Step& step, const Group& group, const Config& config) {
    KnownServers::ById servers;
    // Server metadata from the host is used until the log replaces it or removes the server.
    const raft::ConfState& conf = group.raft.conf();
    for (const auto* configured : {&config.contacts, &config.bootstrap}) {
        for (const ServerInfoPtr& server : *configured) {
            if (conf == raft::ConfState{} || conf.contains(raft::RaftId{server->raft_id()})) {
                servers[server->raft_id()] = server;
            }
        }
    }
    for (const state::ServerPtr& server : group.view.servers()) {
        if (!server->address().empty()) servers[server->raft_id()] = server;
    }
    if (known_.learn(std::move(servers))) {
        UpdatePeers update;
        for (const auto& [id, server] : known_.all()) update.servers.push_back(server);
        step.emit(std::move(update));
    }
    logger_.servers_changed();
}

bool GroupMembership::note_leader(Instant now, std::optional<raft::RaftId> leader) {
    if (leader == leader_) return false;
    leader_ = leader;
    if (leader) registration_.hurry(now);
    return true;
}

// Few steps have any change, so is_due() is checked first.
void GroupMembership::log_changes(Step& step, const Group& group) {
    if (auto line = own_.take_log_line()) step.emit(std::move(*line));
    if (group.raft.conf() == raft::ConfState{}) return;  // no cluster has been formed yet
    const bool settled = group.is_up_to_date() || group.outside;
    if (!logger_.is_due(step.now, group.leader(), group.raft.term(), settled)) return;
    for (Report& line : logger_.poll(step.now, group_status_of(group))) step.emit(std::move(line));
}

void GroupMembership::started(const Group& group) {
    const state::ServerPtr row = group.view.server(group.raft.id().value());
    const bool marked = row && row->departure() != schema::STAYS;
    if (marked && !group.is_member(group.raft.id())) own_.start_outside();
}

void GroupMembership::snapshot_installed(const Group& group) {
    if (group.is_member(group.raft.id())) own_.take_in();
}

OwnMembership::NoticeResult GroupMembership::hear(Instant now, raft::RaftId from,
                                                  const NoMember& notice, raft::Raft& raft,
                                                  const state::StateView& view) {
    const bool has_row = view.server(raft.id().value()) != nullptr;
    // A snapshot from just before its admission has its row, but does not make it a member.
    // A log that ends even earlier lacks the row too, and then the sender's row counts.
    const bool was_admitted = raft.conf().contains(raft.id()) ||
                              ((has_row || notice.may_return) && group(raft, view).is_stranded());
    const auto result = own_.hear(notice, {raft.commit_index(), was_admitted, has_row});
    if (result != OwnMembership::NoticeResult::taken_out) return result;
    SOMETIMES("server.removal_learnt_from_peer");
    if (notice.may_return && !raft.conf().contains(raft.id()))
        SOMETIMES("server.half_admitted_server_removed");
    raft.abstain(now);
    const schema::ServerInfo* const sender = known_.find(from);
    leave(now, raft, notice.may_return,
          "before index " + std::to_string(notice.index.value()) + ", as " +
              (sender == nullptr ? "server " + std::to_string(from.value()) : sender->name()) +
              " tells");
    return result;
}

bool GroupMembership::conf_changed(Instant now, bool was_member, raft::Raft& raft,
                                   const state::StateView& view) {
    const bool is_member = raft.conf().contains(raft.id());
    if (is_member) own_.take_in();
    if (is_member || !was_member) return false;
    SOMETIMES("server.own_removal_applied");
    registration_.stay_out(now);
    leave(now, raft, view.server(raft.id().value()) != nullptr,
          "by the entry at index " + std::to_string(view.applied_index()));
    return true;
}

void GroupMembership::leave(Instant now, raft::Raft& raft, bool may_return,
                            const std::string& how) {
    own_.take_out(may_return, how);
    registration_.pause(now);  // the server may already be rejoining
    raft.forget_leader();
}

// A server that crashed while it joined has stored a term, but no address of a member that it could
// ask whether it was removed since. Only the join handshake can bring it back.
bool GroupMembership::wants_to_return(const Group& group) const {
    if (own_.outside()) return own_.wants_to_return();
    const raft::Raft& raft = group.raft;
    return !group.leader() && raft.term() != raft::Term{} && !raft.conf().votes(raft.id()) &&
           !known_.next_after({}, raft.id());
}

void GroupMembership::requested(const RequestReceived& input, const schema::ServerInfo& self) {
    if (is_own_departure(self, *input.request)) own_.want_to_leave(input.ticket);
}

void GroupMembership::answered(Step& step, Ticket ticket, const schema::Response& response) {
    if (!response.has_failure() || !own_.stay(ticket)) return;
    step.report(
        Severity::warning,
        "this server stays a member of its cluster, and counts when a majority is needed: " +
            response.failure().message());
}

bool GroupMembership::poll_registration(Step& step, const Group& group,
                                        const schema::ServerInfo& self) {
    const Registration::Need need = registration_.due(step.now, group, own_, self);
    if (need != Registration::Need::question) return need == Registration::Need::registration;
    const auto whom = registration_.next_server_to_ask(group);
    if (!whom) return false;
    // Any request serves as a probe: a server tells a non-member that it is outside, and whether it
    // may rejoin.
    auto question = std::make_shared<schema::Request>();
    question->mutable_query()->mutable_leader();
    question->set_consistency(schema::STALE);
    step.emit(SendMessage{*whom, ForwardedRequest{Ticket{}, question}});
    return false;
}

bool GroupMembership::may_rejoin(Instant now) const {
    return own_.wants_to_return() && !registration_.under_way() && registration_.may_rejoin(now);
}

RequestPtr GroupMembership::begin_registration(const schema::ServerInfo& self) {
    auto request = std::make_shared<schema::Request>();
    *request->mutable_register_server()->mutable_server() = self;
    request->set_timeout_ns(registration_timeout.count());
    registration_.begin();
    return request;
}

std::optional<Instant> GroupMembership::next_deadline(const Group& group,
                                                      const schema::ServerInfo& self) const {
    const auto next = registration_.next_deadline(group, own_, self);
    const auto poll = logger_.next_poll();
    if (!poll || group.raft.conf() == raft::ConfState{}) return next;
    return std::min(*poll, next.value_or(Instant::max()));
}

// A server that has a row is either joining or allowed to rejoin.
void tell_if_no_member(Step& step, const Group& group, raft::RaftId from) {
    if (group.raft.conf() == raft::ConfState{} || group.is_member(from)) return;
    const bool may_return = group.view.server(from.value()) != nullptr;
    step.emit(SendMessage{from, NoMember{raft::Index{group.view.applied_index()}, may_return}});
}

}  // namespace drover::server
